"""Bare nodes: the package repository on the workstation, and the settings that its packages need in a lab."""

import sys

from tests.lab.inside import hub_command, start_on_hub
from tests.lab.paths import HUB_ADDRESS, LabError
from tests.lab.procs import wait_until
from tests.lab.repository import ensure_repository
from tests.lab.service import Context, Service
from tests.lab.services import docker
from tests.lab.shell import run
from tests.lab.spec import Spec
from tests.lab.tree import OverlayTree

PORT = 3142
SHORTCUTS = "/usr/local/lib/lab-dpkg"  # programs that take precedence in maintainer scripts
APT_CONF = f"""\
Acquire::Languages "none";
APT::Keep-Downloaded-Packages "false";
DPkg::Path "{SHORTCUTS}:/usr/sbin:/usr/bin:/sbin:/bin";
"""
UNCONDITIONAL = "[Unit]\nConditionCapability=\nConditionVirtualization=\n"
# The time services run, but without the capability to set the clock, which is the host's.
DROP_INS = {
    "chrony": UNCONDITIONAL + "[Service]\nType=simple\nExecStart=\nExecStart=!/usr/sbin/chronyd -n -x\n",
    "systemd-timesyncd": UNCONDITIONAL + "[Service]\nAmbientCapabilities=\n",
    "docker": f'[Service]\nEnvironment="DOCKER_OPTS={docker.OPTIONS}" GOMAXPROCS=1\n',
    # The default scheduler benchmarks each disk, and the default threads use much CPU time when idle.
    "ceph-osd@": '[Service]\nEnvironment="CEPH_ARGS=--osd_op_queue=wpq --osd_op_num_shards=1"\n',
}


class Repository(Service):
    """An HTTP server on the hub that is the nodes' only package source."""

    def runs_on(self, spec: Spec, n: int) -> bool:
        return spec.bare

    def prepare(self, spec: Spec) -> None:
        server = [sys.executable, "-m", "http.server", "--protocol=HTTP/1.1", f"--bind={HUB_ADDRESS}", str(PORT)]
        directory = ensure_repository(with_ceph=spec.rbd_stand_in)
        start_on_hub(spec.paths, [*server, f"--directory={directory}"], spec.paths.root / "repository.log")

    def install(self, context: Context, tree: OverlayTree) -> None:
        tree.write("/etc/apt/sources.list", f"deb [trusted=yes] http://{HUB_ADDRESS}:{PORT} ./\n")
        tree.empty("/etc/apt/apt.conf.d")
        tree.write("/etc/apt/apt.conf.d/lab", APT_CONF)
        tree.directory("/var/log/apt")
        tree.link(f"{SHORTCUTS}/py3compile", "/bin/true")
        if not context.spec.georep:  # glusterd's first start would run it for six seconds
            tree.write("/etc/dpkg/dpkg.cfg.d/lab", "path-exclude=*/glusterfs/gsyncd\n")
        for unit, text in DROP_INS.items():
            tree.write(f"/usr/local/lib/systemd/system/{unit}.service.d/lab.conf", text)
        docker.make_layer_store(context, tree)

    def healthy(self, spec: Spec) -> bool:
        return bool(run(*hub_command(spec.paths, ["ss", "-Hltn", f"sport = {PORT}"])).stdout)

    def form_cluster(self, spec: Spec) -> None:
        if not wait_until(lambda: self.healthy(spec), 30):
            raise LabError("the package repository did not start")
