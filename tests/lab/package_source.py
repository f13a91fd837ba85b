"""Further packages for the nodes. They are downloaded once and cached; the host never installs them."""

import subprocess
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from tests.lab import inside, roots
from tests.lab.cluster import Lab
from tests.lab.repository import BUILD_SCRIPT
from tests.lab.roots import NodeOS
from tests.lab.shell import run

_ADD_SOURCE = """mkdir -p "/opt/$0" /var/log/apt
tar -x -C "/opt/$0"
sed -i '/trusted=yes/!d' /etc/apt/sources.list /etc/apt/sources.list.d/* 2>/dev/null || : # Mirrors are outside the lab.
echo "deb [trusted=yes] file:/opt/$0 ./" > /etc/apt/sources.list.d/"$0".list"""


@dataclass(frozen=True)
class PackageSource:
    """`debian13_packages` are added to `packages` for nodes that do not run the host's system."""

    name: str
    packages: tuple[str, ...]
    debian13_packages: tuple[str, ...] = ()

    def ensure(self, system: NodeOS = NodeOS.DEBIAN13) -> Path:
        """Return the directory of the apt repository, after building it if it is not cached."""
        if system is NodeOS.HOST:
            packages = self.packages
            installed = tuple(run("dpkg-query", "--show").stdout.splitlines())
        else:
            packages = (*self.packages, *self.debian13_packages)
            installed = roots.PACKAGES[system]
        directory = roots.cache_path(self.name, (*installed, *packages))
        return roots.build_once(directory, partial(self._build, system, packages))

    def add_to(self, lab: Lab, *numbers: int) -> None:
        """Make it a package source of these nodes, or of all."""
        archive = subprocess.check_output(["tar", "-c", "-C", self.ensure(lab.spec.system), "."])
        for n in numbers or lab.spec.numbers:
            argv = inside.node_command(lab.spec, n, ["sh", "-ec", _ADD_SOURCE, self.name])
            subprocess.run(argv, input=archive, check=True)

    def _build(self, system: NodeOS, packages: tuple[str, ...], target: Path, lock: int) -> None:
        root = roots.ensure_root(system)
        suites = _host_suites() if system is NodeOS.HOST else [f"{roots.debian_mirror()} {system.suite}"]
        sources = "\n".join(f"deb [signed-by={roots.KEYRING}] {suite} main" for suite in suites)
        argv = ["sh", str(BUILD_SCRIPT), str(target), str(root), sources, " ".join(packages)]
        roots.run_build(f"the {self.name} packages", argv, lock)


def _host_suites() -> list[str]:
    listing = run("apt-get", "indextargets", "--format", "$(REPO_URI) $(RELEASE)", "Origin: Debian")
    return sorted(set(listing.stdout.splitlines()))
