"""Reading Samba and CTDB, with the output that the script printed in the lab. The lists of accounts are shortened."""

import json
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.core.job import Job
from nasclustergui.subsystems.share.config.parameters import share_spec
from nasclustergui.subsystems.share.guards import config_read_error, sessions_read_error
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.read import SambaReader
from nasclustergui.subsystems.share.subsystem import SHARE
from tests.support.shares import NODES, PROFILE

RECORDED = Path(__file__).parents[3] / "recorded" / "share"
TEAM = "/srv/gluster/files/team"
# An earlier release made the recorded share.
FORMER_DEFAULTS = [
    "The settings of share sales can corrupt files",
    "Programs cannot be started from share sales",
    "GlusterFS volume files bypasses the restriction of sales",
]
TIMED_OUT = {"status": -1, "stdout": "", "stderr": "timed out"}


class RecordedNode:
    def __init__(self, name: str, outputs: dict[str, Any]) -> None:
        self.name = name
        self.outputs = outputs

    def run(self, command: Command, job: Job) -> Result:
        _python, _flags, _script, part, *_arguments = command.argv
        return Result(0, json.dumps(self.outputs[part]))


def recorded_nodes(scene: str) -> dict[str, RecordedNode]:
    outputs = json.loads((RECORDED / f"{scene}.json").read_text("utf-8"))
    return {name: RecordedNode(name, outputs[name]) for name in NODES}


def scenes(kind: str) -> list[str]:
    """Return the scene's recording for each Samba version."""
    return sorted(path.stem for path in RECORDED.glob(f"{kind}-*.json"))


def read(reader: SambaReader) -> ShareState:
    reader.mark_due()
    return reader.read(PROFILE, Job("read"), timeout=5)


@pytest.mark.parametrize("scene", scenes("healthy"))
def test_healthy_cluster_on_a_network_that_the_profile_does_not_use(scene: str) -> None:
    state = read(SambaReader(recorded_nodes(scene)))
    assert [problem.title for problem in SHARE.problems(state)] == FORMER_DEFAULTS
    assert tuple(member.node for member in state.ctdb.members) == NODES
    assert [(share.volume, share.directory) for share in state.shares] == [("files", "sales"), ("files", "team")]
    assert [
        (session.node, file.name, file.is_exclusive, file.lock_count)
        for session in state.sessions
        for file in session.files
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
    assert config_read_error(state).hint == sessions_read_error(state).hint == "timed out"


@pytest.mark.parametrize("part", ["status", "config"])
@pytest.mark.parametrize("output", [None, [], {}, "text"])
def test_malformed_output_makes_only_that_node_unreadable(part: str, output: object) -> None:
    nodes = recorded_nodes("healthy-4.17")
    nodes["node3"].outputs[part] = output
    assert [problem.title for problem in SHARE.problems(read(SambaReader(nodes)))] == [
        "Samba's status cannot be read on node3",
        *FORMER_DEFAULTS,
    ]


def output_of(text: str) -> dict[str, object]:
    return {"status": 0, "stdout": text, "stderr": ""}


def harm_without_node1(state: ShareState) -> Harm:
    return max(effect.harm for effect in SHARE.impact(state, FailureScenario(frozenset({"node1"}))))


@pytest.mark.parametrize(
    ("config", "reason"),
    [
        ({"modules": ["default", "recycle"]}, "glusterfs_fuse is not installed"),
        ({"directories": {TEAM: None}}, "does not respond"),
        ({"directories": {TEAM: "xfs"}}, "own disk"),
        ({"directories": {TEAM: "stat: 'team': Transport endpoint is not connected"}}, "not connected"),
    ],
)
def test_node_that_ctdb_calls_healthy_may_not_serve_a_share(config: dict[str, object], reason: str) -> None:
    nodes = recorded_nodes("healthy-4.22")
    for name in ("node2", "node3"):
        nodes[name].outputs["config"] |= config
    state = read(SambaReader(nodes))
    assert [problem.subject for problem in SHARE.problems(state) if reason in problem.text] == ["node2", "node3"]
    assert harm_without_node1(state) is Harm.OUTAGE


@pytest.mark.parametrize(
    ("tool", "text", "expected"),
    [
        ("takeover", "NoIPTakeover               = 0\n", Harm.DEGRADED),
        ("takeover", "NoIPTakeover               = 1\n", Harm.OUTAGE),
        ("listeners", "LISTEN 0 50 0.0.0.0:445 0.0.0.0:*\nLISTEN 0 50 [::]:445 [::]:*\n", Harm.DEGRADED),
        ("listeners", "LISTEN 0 50 10.77.0.12:445 0.0.0.0:*\nLISTEN 0 50 [::1]:445 [::]:*\n", Harm.OUTAGE),
    ],
)
def test_address_needs_a_node_that_takes_it_and_listens(tool: str, text: str, expected: Harm) -> None:
    nodes = recorded_nodes("healthy-4.22")
    for name in ("node2", "node3"):
        nodes[name].outputs["status"]["ctdb"][tool] = output_of(text)
    assert harm_without_node1(read(SambaReader(nodes))) is expected


def test_registry_share_shows_what_a_section_in_smb_conf_adds() -> None:
    nodes = recorded_nodes("healthy-4.22")
    for node in nodes.values():
        effective = node.outputs["config"]["samba"]["effective"]
        effective["stdout"] = effective["stdout"].replace("[team]\n", "[team]\n\tguest ok = Yes\n")
    assert share_spec(read(SambaReader(nodes)).require_share("team")).guest


@pytest.mark.parametrize("name", ["glusterfs:volume", "glusterfs: volume", "GlusterFS : Volume"])
def test_module_options_are_found_however_they_are_spelled(name: str) -> None:
    share = SmbShare("sales", {"vfs objects": "glusterfs", name: "files"})
    assert share.parameter_value("glusterfs:volume", share.name) == "files"
