"""Which node backs up a failover volume. CTDB's answers are those of version 4.22."""

import json
import sys
from types import SimpleNamespace

import pytest

from nasclustergui.core.resources import bundled_path

pytest.importorskip("fcntl")
with pytest.MonkeyPatch.context() as patch:
    patch.syspath_prepend(bundled_path("backup"))
    patch.syspath_prepend(bundled_path("node"))
    patch.setattr(sys, "dont_write_bytecode", True)
    from nascluster_backup import ctdb, holding, takeover
    from nascluster_backup.errors import BackupError, Cause
    from nascluster_backup.job import Source, parse_job
    from nascluster_backup.members import lost_nodes, own_name
    from nascluster_backup.sources import exclude_options
    from nascluster_node import failover

NODES = [{"name": f"nas{number}", "uuid": "", "ctdb_number": number} for number in (0, 1)]
DEFINITION = {"version": 1, "created": 0, "nodes": NODES, "sources": [{"volume": "fast"}], "target": {}}
JOB = parse_job("nightly", DEFINITION | {"takeover_seconds": 0})
HEADER = "|Node|IP|Disconnected|Unknown|Banned|Disabled|Unhealthy|Stopped|Inactive|PartiallyOnline|ThisNode|\n"
OWN_ROW = "|1|10.0.0.2|0|0|0|0|0|0|0|0|Y|\n"


@pytest.fixture
def node(tmp_path, monkeypatch):
    """CTDB's node 1, with an agent that stands by. Node 0 is disconnected."""
    node = SimpleNamespace(holder=0, moves=[], status=tmp_path / "run/fast.json")
    node.status.parent.mkdir()
    node.status.write_text(json.dumps({"phase": "standby"}))
    (tmp_path / "fast.json").write_text(json.dumps({"address": "10.0.0.210"}))

    def run_program(*argv, **_options):
        if argv[-1] == "all":
            raise BackupError(Cause.ERROR, f"{HEADER}|0|10.0.0.1|1|0|0|0|1|0|1|0|N|\n{OWN_ROW}")
        if argv[1] == "moveip":
            node.moves.append(argv[2:])
            node.holder = int(argv[3])
        answers = {"nodestatus": HEADER + OWN_ROW, "ip": f"|Public IP|Node|\n|10.0.0.210|{node.holder}|\n"}
        return answers.get(argv[-1], "active\n")

    monkeypatch.setattr(failover, "DEFINITIONS", tmp_path)
    monkeypatch.setattr(failover, "RUNTIME", node.status.parent)
    monkeypatch.setattr(failover, "is_held", lambda _volume: node.holder == 1)
    monkeypatch.setattr(ctdb, "run_program", run_program)
    monkeypatch.setattr(holding, "run_program", run_program)
    return node


def test_without_glusterfs_ctdb_names_the_nodes(node) -> None:
    assert (own_name(JOB), lost_nodes(JOB)) == ("nas1", ["nas0"])


@pytest.mark.parametrize(("holder", "runs"), [(0, False), (1, True), (2, True)])
def test_scheduled_backup_is_left_to_a_holder_that_has_the_job(node, holder: int, runs: bool) -> None:
    node.holder = holder
    repository = SimpleNamespace(job=JOB, locks=list, refresh=list, good=[])
    report = SimpleNamespace(result=SimpleNamespace(node="nas1", kind="backup"), warn=lambda _warning: None)
    assert takeover.wait_for_turn(repository, report) is runs


def test_volume_is_fetched_only_from_a_node_without_the_job(node) -> None:
    with pytest.raises(BackupError, match="source-moved"), holding.holding_volumes(JOB, "nas1"):
        pass
    node.holder = 2
    with holding.holding_volumes(JOB, "nas1"):
        assert node.holder == 1
    assert node.moves == [("10.0.0.210", "1")]


def test_node_that_does_not_reach_ceph_leaves_the_volume_where_it_works(node) -> None:
    node.holder = 2
    node.status.write_text(json.dumps({"phase": "standby", "ceph_error": "timed out"}))
    with pytest.raises(BackupError, match="source-unavailable"), holding.holding_volumes(JOB, "nas1"):
        pass
    assert node.moves == []


def test_only_a_failover_volume_has_its_snapshots_left_out(node) -> None:
    def leaves_out_snapshots(volume: str) -> bool:
        return any(option.endswith("/.snaps") for option in exclude_options(Source(volume), ()))

    assert (leaves_out_snapshots("fast"), leaves_out_snapshots("data")) == (True, False)
