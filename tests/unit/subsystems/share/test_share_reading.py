"""Reading Samba and CTDB, with the output that the script printed in the lab. The lists of accounts are shortened."""

import json
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.subsystems.share.guards import configuration_error, sessions_error
from nasclustergui.subsystems.share.model import ShareState
from nasclustergui.subsystems.share.read import SambaReader
from nasclustergui.subsystems.share.subsystem import SHARE
from tests.support.shares import NODES, PROFILE

RECORDED = Path(__file__).parents[3] / "recorded" / "share"
TIMED_OUT = {"status": -1, "stdout": "", "stderr": "timed out"}


class RecordedNode:
    def __init__(self, name: str, outputs: dict[str, Any]) -> None:
        self.name = name
        self.outputs = outputs

    def run(self, command: Command, job: Job) -> Result:
        *_script, part, _timeout = command.argv
        return Result(0, json.dumps(self.outputs[part]))


def recorded_nodes(scene: str) -> dict[str, RecordedNode]:
    outputs = json.loads((RECORDED / f"{scene}.json").read_text("utf-8"))
    return {name: RecordedNode(name, outputs[name]) for name in NODES}


def scenes(kind: str) -> list[str]:
    """Return the scene's recording for each Samba version."""
    return sorted(path.stem for path in RECORDED.glob(f"{kind}-*.json"))


def read(reader: SambaReader) -> ShareState:
    reader.expire()
    return reader.read(PROFILE, Job("read"), timeout=5)


@pytest.mark.parametrize("scene", scenes("healthy"))
def test_healthy_cluster_on_a_network_that_the_profile_does_not_use(scene: str) -> None:
    state = read(SambaReader(recorded_nodes(scene)))
    assert SHARE.problems(state) == ()
    assert tuple(member.node for member in state.ctdb.members) == NODES
    assert [(share.volume, share.directory) for share in state.shares] == [("files", "sales"), ("files", "team")]
    assert [
        (session.node, file.name, file.is_exclusive, file.locks) for session in state.sessions for file in session.files
    ] == [
        ("node2", "budget.ods", True, 0),
        ("node2", "orders.ods", False, 1),
        ("node3", "orders.ods", False, 0),
    ]


@pytest.mark.parametrize("scene", scenes("unhealthy"))
def test_failing_check_is_named(scene: str) -> None:
    (check,) = read(SambaReader(recorded_nodes(scene))).node("node3").failed_checks
    assert check.script == "50.samba"
    assert "445" in check.output


@pytest.mark.parametrize("scene", scenes("standalone"))
def test_standalone_servers_on_one_volume(scene: str) -> None:
    state = read(SambaReader(recorded_nodes(scene)))
    assert [problem.key for problem in SHARE.problems(state)] == ["share/volumes/files/unclustered"]


def test_hung_tools_leave_the_last_known_shares_marked_as_unreadable() -> None:
    nodes = recorded_nodes("healthy-4.17")
    reader = SambaReader(nodes)
    before = read(reader)
    for node in nodes.values():
        node.outputs["config"]["samba"]["registry"] = TIMED_OUT
        node.outputs["sessions"] = TIMED_OUT
    state = read(reader)
    assert state.shares == before.shares
    assert configuration_error(state).hint == sessions_error(state).hint == "timed out"


@pytest.mark.parametrize("part", ["status", "config"])
@pytest.mark.parametrize("output", [None, [], {}, "text"])
def test_malformed_output_makes_only_that_node_unreadable(part: str, output: object) -> None:
    nodes = recorded_nodes("healthy-4.17")
    nodes["node3"].outputs[part] = output
    assert [problem.title for problem in SHARE.problems(read(SambaReader(nodes)))] == ["Samba cannot be read on node3"]
