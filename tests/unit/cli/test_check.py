"""`status --check`: no output or a single line, and exit statuses for Nagios and Icinga."""

import json
import socket
import time
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from nasclustergui import __main__ as program
from nasclustergui.cli import check
from nasclustergui.cli.check import PluginStatus
from nasclustergui.core.errors import ServiceDown, StoreError
from nasclustergui.core.metrics import FileSystem
from nasclustergui.machines.model import NodesState
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.backup.model import BackupState
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.monitoring.model import Acknowledgement, MonitoringState
from tests.unit.cli.test_status import ONLINE, PEERS, PROFILE, SAMPLE, VOLUME


def healthy_cluster(**more: Any) -> ClusterState:
    """Return a healthy cluster, with the given overrides."""
    bricks = tuple(replace(brick, online=True, heal_pending=0, size=100, free=40) for brick in VOLUME.bricks)
    volume = replace(VOLUME, bricks=bricks)
    peer = replace(PEERS[0], uuid="u2", hostnames=("node2",), node="node2")
    nodes = (ONLINE, replace(ONLINE, name="node2", host="10.0.0.2"))
    known: dict[str, Any] = {
        "nodes": NodesState(nodes, 100.0),
        "gluster": GlusterState((volume,), (*PEERS, peer), read_at=100.0, status_read_at=100.0),
        "etcd": None,
        "read_at": {"nodes": 100.0, "gluster": 100.0},
    }
    known |= more
    states = {name: now for name in ("gluster", "etcd") if (now := known.pop(name, None)) is not None}
    states |= {"docker": DockerState(), "monitoring": MonitoringState(), "backup": BackupState()}
    return ClusterState(PROFILE, states_by_subsystem=states, **known)  # type: ignore[arg-type]


FULL = replace(ONLINE, last_sample=replace(SAMPLE, filesystems=(FileSystem("/dev/sdb", "xfs", "/b", 100, 1),)))
REFUSED = replace(ONLINE, connection_state=LinkState.LOGIN_REFUSED, error="node1: 10.0.0.1 rejected the login of ana")
NODES = {"nodes": 100.0}  # A single reading has no older state to fall back on.
HANGS = {"gluster": ServiceDown("glusterd hung.")}


def all_bricks_down() -> GlusterState:
    """Return a state in which all of the volume's bricks are offline."""
    volume = replace(VOLUME, bricks=tuple(replace(b, online=False, heal_pending=0) for b in VOLUME.bricks))
    return GlusterState((volume,), PEERS, read_at=100.0, status_read_at=100.0)


def run_check(monkeypatch: pytest.MonkeyPatch, state: ClusterState | Exception, *words: str) -> int:
    def look(_options: object, _probe_until: float, _job: object) -> ClusterState:
        if isinstance(state, Exception):
            raise state
        return state

    monkeypatch.setattr(check, "_read_state", look)
    return program.main(["status", "--check", *words])


def test_healthy_cluster_prints_nothing(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    assert run_check(monkeypatch, healthy_cluster()) == PluginStatus.OK
    assert capsys.readouterr() == ("", "")


@pytest.mark.parametrize(
    ("state", "status", "said"),
    [
        (healthy_cluster(nodes=NodesState((FULL,), 100.0)), 1, "lab: Needs attention. /b on node1 is 99 % full."),
        (healthy_cluster(gluster=all_bricks_down()), 2, "lab: Act now. "),
        (
            healthy_cluster(read_errors=HANGS, gluster=None, read_at=NODES),
            2,
            "lab: Act now. GlusterFS status is unavailable. glusterd hung.",
        ),
        (
            healthy_cluster(read_errors=HANGS, gluster=None, read_at=NODES, nodes=NodesState((FULL,), 100.0)),
            2,
            "lab: Act now. GlusterFS status is unavailable. glusterd hung. 1 more",
        ),
        (
            healthy_cluster(read_errors={"etcd": StoreError("no | quorum")}),
            2,
            "lab: Act now. etcd status is unavailable. no / quorum.",
        ),
        (
            healthy_cluster(gluster=GlusterState((VOLUME,), status_error="Locked.")),
            2,
            "lab: Act now. Brick status is unavailable. Locked.",
        ),
        (healthy_cluster(gluster=None), 3, "lab: Not known. "),
        (
            healthy_cluster(nodes=NodesState((REFUSED,), 100.0), read_errors=HANGS, gluster=None),
            3,
            "lab: Not known. glusterd hung.",
        ),
        (healthy_cluster(nodes=NodesState((), 0.0), gluster=None, read_at={}), 3, "lab: Not known. "),
        (ServiceDown("No such cluster.", hint="Look."), 3, "Not known. No such cluster. Look."),
        (ZeroDivisionError("oops"), 3, "Not known. This is a bug"),
    ],
)
def test_any_other_status_prints_one_line(
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
    state: ClusterState | Exception,
    status: int,
    said: str,
) -> None:
    assert run_check(monkeypatch, state) == status
    out = capsys.readouterr().out
    assert out.startswith(said)
    assert out.count("\n") == 1


def test_silenced_problems_are_not_counted(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    other = FileSystem("/dev/sdc", "xfs", "/c", 100, 1)
    both = replace(FULL, last_sample=replace(SAMPLE, filesystems=(*FULL.filesystems, other)))
    state = healthy_cluster(nodes=NodesState((both,), 100.0))
    run_check(monkeypatch, state)
    assert capsys.readouterr().out.endswith(" is 99 % full. 1 more problem.\n")
    seen = MonitoringState(acknowledgements=(Acknowledgement("nodes/node1/disk//c", "anna", time.time()),))
    run_check(monkeypatch, replace(state, states_by_subsystem={**state.states_by_subsystem, "monitoring": seen}))
    assert capsys.readouterr().out.endswith(" is 99 % full.\n")


def test_json_output_matches_status(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    assert run_check(monkeypatch, healthy_cluster(), "--json") == PluginStatus.OK
    assert json.loads(capsys.readouterr().out)["verdict"] == "Healthy"
    assert run_check(monkeypatch, ServiceDown("no"), "--json") == PluginStatus.UNKNOWN
    assert json.loads(capsys.readouterr().out)["error"] == "no"


def test_unresponsive_cluster_times_out_as_unknown(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    with socket.create_server(("127.0.0.1", 0)) as silent:
        profile = tmp_path / "silent.toml"
        profile.write_text(
            f'name = "silent"\n[ssh]\nport = {silent.getsockname()[1]}\nconfig = ""\n'
            '[[nodes]]\nname = "n1"\nhost = "127.0.0.1"\n'
        )
        assert (
            program.main(["--cluster", str(profile), "status", "--check", "--timeout", "0.2"]) == PluginStatus.UNKNOWN
        )
    assert capsys.readouterr().out.startswith("Not known. The cluster could not be read within 0.2 s.")


def test_timeout_requires_check(capsys: pytest.CaptureFixture[str]) -> None:
    assert program.main(["status", "--timeout", "5"]) == 2
    assert capsys.readouterr().err == "--timeout requires --check.\n"
