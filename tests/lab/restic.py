"""Debian 13's restic and REST server, and an S3 server. Nodes with the host's system have the host's restic."""

import subprocess
from functools import partial
from pathlib import Path

from tests.lab import inside, roots
from tests.lab.cluster import Lab
from tests.lab.conda import CondaPrograms
from tests.lab.package_source import PackageSource

RESTIC_SOURCE = PackageSource("restic", ("restic", "restic-rest-server"))
MINIO = CondaPrograms("minio", ("minio-server=2025.01.20.14.49.07",), ("minio",))


def debian13_program(name: str, system: roots.NodeOS = roots.NodeOS.DEBIAN13) -> Path:
    """Return the path of `restic` or `restic-rest-server`, from the source for `system`. Both also run on Debian 12."""
    directory = roots.cache_path("restic-programs", RESTIC_SOURCE.packages)
    return roots.build_once(directory, partial(_unpack, system)) / "usr/bin" / name


def copy_program(lab: Lab, n: int, program: Path) -> None:
    """Copy a program of the host to /usr/bin on node `n`."""
    argv = ["sh", "-ec", 'cat > "$0"; chmod 755 "$0"', f"/usr/bin/{program.name}"]
    with program.open("rb") as file:
        subprocess.run(inside.node_command(lab.spec, n, argv), stdin=file, check=True)


def _unpack(system: roots.NodeOS, target: Path, lock: int) -> None:
    for package in RESTIC_SOURCE.packages:
        archive = RESTIC_SOURCE.ensure(system) / f"{package}.deb"
        roots.run_build(package, ["dpkg-deb", "--extract", str(archive), str(target)], lock)
