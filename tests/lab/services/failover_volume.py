"""Lab service: the stand-in for the kernel's RBD client, and a failover volume that the application creates."""

import shutil
import sys
from pathlib import Path

from tests.lab.inside import hub_command
from tests.lab.roots import build_once, cache_path, run_build
from tests.lab.service import Context, Service
from tests.lab.shell import run
from tests.lab.spec import Spec
from tests.lab.tree import OverlayTree

VOLUME = "fast"
MOUNT_POINT = f"/srv/failover/{VOLUME}"
ADDRESS = "10.77.0.210"
SIZE = "2GB"
SCRIPTS = Path(__file__).parents[1] / "scripts"
SOURCE = SCRIPTS / "stand_in_rbd_file.c"
PROGRAM = "stand-in-rbd-file"
BOOT_UNIT = """\
[Unit]
Description=Stand-in for the kernel's RBD client
DefaultDependencies=no
Before=sysinit.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/local/bin/rbd boot
"""


def _compile(target: Path, lock: int) -> None:
    target.mkdir()
    run_build(PROGRAM, ["gcc", "-O2", "-Wall", "-o", str(target / PROGRAM), str(SOURCE), "-lrbd", "-lrados"], lock)


def _compiled_program() -> Path:
    return build_once(cache_path("rbd", [SOURCE.read_text()]), _compile) / PROGRAM


class FailoverVolume(Service):
    packages = ("gcc", "libc6-dev", "librbd-dev")
    programs = ("/usr/bin/gcc", "/usr/include/linux/fuse.h", "/usr/include/rbd/librbd.h")

    def runs_on(self, spec: Spec, n: int) -> bool:
        return spec.rbd_stand_in

    def install(self, context: Context, tree: OverlayTree) -> None:
        tree.copy(SCRIPTS / "stand_in_rbd.sh", "/usr/local/bin/rbd", mode=0o755)
        shutil.copy(_compiled_program(), tree.path(f"/usr/local/bin/{PROGRAM}"))
        tree.write("/usr/lib/systemd/system/stand-in-rbd.service", BOOT_UNIT)
        tree.enable("stand-in-rbd.service", target="sysinit.target")

    def form_cluster(self, spec: Spec) -> None:
        if spec.failover_volume:
            words = ("failover-volume", "create", VOLUME, f"--size={SIZE}", f"--address={ADDRESS}", "--yes")
            application = (sys.executable, "-m", "nasclustergui", "--cluster", str(spec.paths.profile))
            run(*hub_command(spec.paths, (*application, *words)), timeout=1200)
