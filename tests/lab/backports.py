"""A package source with NFS-Ganesha from Debian 13's backports. It is built once and cached."""

import subprocess
from functools import partial
from pathlib import Path

from tests.lab import inside, roots
from tests.lab.cluster import Lab
from tests.lab.repository import BUILD_SCRIPT

SUITE = "trixie-backports"
PACKAGES = tuple(f"{name}/{SUITE}" for name in ("nfs-ganesha", "nfs-ganesha-gluster", "nfs-ganesha-vfs"))
_ADD_SOURCE = f"""mkdir -p /opt/backports /var/log/apt
tar -x -C /opt/backports
printf 'Codename: {SUITE}\\nNotAutomatic: yes\\n' >> /opt/backports/Release
echo 'deb [trusted=yes] file:/opt/backports ./' > /etc/apt/sources.list.d/backports.list"""


def add_backports(lab: Lab, *numbers: int) -> None:
    """Copy the source to these nodes, or to all. They must be bare or run Debian 13."""
    system = lab.spec.system
    directory = roots.cache_path("backports", (*roots.PACKAGES[system], *PACKAGES))
    roots.build_once(directory, partial(_build, system))
    archive = subprocess.check_output(["tar", "-c", "-C", directory, "."])
    for n in numbers or lab.spec.numbers:
        subprocess.run(inside.node_command(lab.spec, n, ["sh", "-ec", _ADD_SOURCE]), input=archive, check=True)
        if not lab.spec.bare:
            lab.exec(n, "rm", "-f", "/etc/apt/sources.list")  # The mirror is outside the lab.


def _build(system: roots.NodeOS, target: Path, lock: int) -> None:
    """Download the packages and whatever apt finds that they need on this system."""
    root = roots.ensure_root(system)
    sources = (f"deb [signed-by={roots.KEYRING}] {roots.debian_mirror()} {suite} main" for suite in ("trixie", SUITE))
    argv = ["sh", str(BUILD_SCRIPT), str(target), str(root), "\n".join(sources), " ".join(PACKAGES)]
    roots.run_build("the backports", argv, lock)
