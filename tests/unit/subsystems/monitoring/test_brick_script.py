"""The node script that reports brick status to Prometheus, using only glusterd's files."""

import json
import os
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.node_scripts import node_script
from tests.support.platforms import needs_linux

pytestmark = needs_linux("the tools of a node")

NODE = "6f2a"
OTHER = "77bc"
COPIES = "nascluster_brick_copies"
INFO = "type=2\ncount=4\nstatus={status}\nsub_count=2\nreplica_count=2\n"


class FakeGlusterNode:
    """A folder with the files that GlusterFS keeps on a node."""

    def __init__(self, folder: Path) -> None:
        self.state_dir = folder / "lib"
        self.run = folder / "run"
        self.metrics_file = folder / "nascluster-bricks.prom"
        self.state_dir.mkdir()
        (self.state_dir / "glusterd.info").write_text(f"UUID={NODE}\noperating-version=100000\n")

    def volume(self, name: str, path: Path, status: int = 1) -> None:
        """Add a volume with two sets of two bricks.

        The second brick of each is on this node, at `path`1 and `path`2.
        """
        volume = self.state_dir / "vols" / name
        (volume / "bricks").mkdir(parents=True)
        names = []
        for n in range(4):
            brick = f"{path}{n // 2 + 1}"
            host = f"node{n % 2}"
            node = (OTHER, NODE)[n % 2]
            names.append(f"{host}:{brick.replace('/', '-')}")
            (volume / "bricks" / names[-1]).write_text(f"uuid={node}\nhostname={host}\npath={brick}\nlisten-port=0\n")
        lines = "".join(f"brick-{n}={name}\n" for n, name in enumerate(names))
        (volume / "info").write_text(INFO.format(status=status) + lines)

    def write_pid_file(self, volume: str, brick: str, pid: int | str) -> None:
        """Write a brick's pid file."""
        (self.run / volume).mkdir(parents=True, exist_ok=True)
        (self.run / volume / f"node1-{brick[1:].replace('/', '-')}.pid").write_text(f"{pid}\n")

    def run_script(self) -> list[str]:
        """Run the script and return the metrics it wrote."""
        with node_script("monitoring", "bricks") as script, pytest.MonkeyPatch.context() as patch:
            vars(script).update(VERIFICATION_REPORTS=self.state_dir, SUSPECT_BRICKS=self.state_dir)
            patch.setattr("nascluster_node.glusterd.STORE", self.state_dir)
            patch.setattr("nascluster_node.glusterd.PID_DIRECTORY", self.run)
            patch.setattr("nascluster_node.metrics.DIRECTORY", self.metrics_file.parent)
            script.main()
        return [line for line in self.metrics_file.read_text().splitlines() if not line.startswith(COPIES)]


@pytest.fixture
def node(tmp_path: Path) -> FakeGlusterNode:
    return FakeGlusterNode(tmp_path)


@pytest.fixture
def served(tmp_path: Path) -> Iterator[str]:
    """Create a brick directory that this process holds open, as a brick process does."""
    (tmp_path / "d1").mkdir()
    opened = os.open(tmp_path / "d1", os.O_RDONLY)
    yield str(tmp_path / "d1")
    os.close(opened)


def test_only_replicas_count_as_copies(node: FakeGlusterNode) -> None:
    node.volume("data", Path("/d"))
    node.run_script()
    assert f'{COPIES}{{volume="data",set="1",brick="node1:/d1"}} 1\n' in node.metrics_file.read_text()
    info = node.state_dir / "vols/data/info"
    info.write_text(info.read_text() + "disperse_count=4\n")
    node.run_script()
    assert COPIES not in node.metrics_file.read_text()


def test_marked_brick_is_suspect(node: FakeGlusterNode) -> None:
    node.volume("data", Path("/bricks/d"))
    (node.state_dir / "%2Fbricks%2Fd1.json").touch()
    assert node.run_script()[2:] == ['nascluster_brick_suspect{volume="data",set="1",brick="node1:/bricks/d1"} 1']


def test_brick_is_up_while_its_process_has_it_open(node: FakeGlusterNode, served: str) -> None:
    node.volume('da"ta', Path(served[:-1]))
    other = f"{served[:-1]}2"
    line = 'gluster_brick_up{{volume="da\\"ta",set="{n}",brick="node1:{path}"}} {up}'
    assert node.run_script() == [line.format(n=1, path=served, up=0), line.format(n=2, path=other, up=0)]
    node.write_pid_file('da"ta', served, os.getpid())
    node.write_pid_file('da"ta', other, os.getpid())  # The PID was reused by another process
    index = Path(served, ".glusterfs/indices/xattrop")
    index.mkdir(parents=True)
    for name in ("xattrop-7a", "1b2c", "9f00"):
        (index / name).touch()
    up = line.format(n=1, path=served, up=1)
    waits = up.replace("brick_up", "volume_heal_count").removesuffix("1") + "2"
    assert node.run_script() == [up, line.format(n=2, path=other, up=0), waits]


def test_stopped_volume_or_missing_gluster_reports_no_bricks(node: FakeGlusterNode, served: str) -> None:
    node.volume("data", Path(served[:-1]), status=2)
    assert node.run_script() == []
    (node.state_dir / "glusterd.info").unlink()
    assert node.run_script() == []


def test_failing_script_keeps_previous_metrics(node: FakeGlusterNode, served: str) -> None:
    """Their age reveals the failure."""
    assert node.run_script() == []
    node.volume("data", Path(served[:-1]))
    (node.state_dir / "vols/data/info").write_text("status=1\n")
    with pytest.raises(KeyError):
        node.run_script()
    assert node.metrics_file.read_text() == ""


def test_only_differences_of_the_current_sets_count(node: FakeGlusterNode) -> None:
    node.volume("data", Path("/d"))
    with (node.state_dir / "vols/data/info").open("a") as info:
        info.write("volume-id=current\n")
    for count, volume_id, other_path in ((1, "current", "/d1"), (2, "deleted", "/d1"), (4, "current", "/replaced")):
        report = {"volume_id": volume_id, "bricks": [f"{OTHER}:{other_path}", f"{NODE}:/d1"], "difference_count": count}
        (node.state_dir / f"{count}.report").write_text(json.dumps(report | {"fully_verified": 100.5 * count}))
    assert node.run_script()[-2:] == [
        'nascluster_replica_differences{volume="data"} 1',
        'nascluster_replica_verified_seconds{volume="data",set="1"} 100',
    ]
