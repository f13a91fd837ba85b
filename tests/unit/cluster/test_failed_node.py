"""With one node unplugged, that node is marked, and what still works is not."""

from dataclasses import replace

import pytest

from nasclustergui.cli.object_health import object_health
from nasclustergui.cli.status import status_data
from nasclustergui.cluster.node_status import node_status_label
from nasclustergui.cluster.topology import build_topology, with_object_statuses
from nasclustergui.cluster.verdict import compute_verdict, find_problems
from nasclustergui.core.events import Severity
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.subsystems.share.availability import share_status
from nasclustergui.subsystems.share.model.ctdb import CtdbFlag
from nasclustergui.subsystems.share.overview import overview_tiles
from tests.recorded.states import having
from tests.support import shares
from tests.support.file_servers import failover_office, office, unplugged, without_link

NO_ANSWER = shares.with_nodes(replace(shares.OFFICE, ctdb=None), *shares.NODES, ctdb_error="Timed out.")


def verdict_of(state):
    return compute_verdict(state, find_problems(state))


@pytest.mark.parametrize(("cluster", "others"), [(office, "info"), (failover_office, "ok")])
def test_only_the_dead_node_is_marked(cluster, others):
    state = unplugged(cluster())
    verdict = verdict_of(state)
    topology = with_object_statuses(build_topology(state), verdict.object_statuses)
    assert verdict.severity is Severity.CRITICAL
    assert [node.state for node in topology.nodes] == [others, others, "critical"]
    samba = state.states_by_subsystem["share"]
    (tile,) = overview_tiles(samba, None)
    assert (tile.value, tile.display_state) == (str(len(samba.shares)), "ok")
    assert not [item for item in status_data(state)["affected_objects"] if item["path"].startswith("share/smb/")]


def test_json_keeps_its_states():
    state = unplugged(office())
    health = object_health(state, find_problems(state))
    paths = ("node/node1", "node/node3", "share/smb/team")
    assert [health.json_of(path)["state"] for path in paths] == ["warn", "stale", "warn"]


def test_a_share_is_degraded_until_its_clients_are_taken_over():
    share = shares.OFFICE.shares[0]
    assert share_status(shares.NODE_DOWN, share) == ("ok", "2 of 3 nodes")
    stuck = replace(shares.NODE_DOWN, ctdb=replace(shares.NODE_DOWN.ctdb, addresses=shares.CTDB.addresses))
    assert share_status(stuck, share) == ("warn", "Degraded")
    assert share_status(shares.with_flag(CtdbFlag.UNHEALTHY, "node3"), share) == ("warn", "Degraded")


def test_nodes_are_stale_if_the_workstation_reaches_none():
    state = office()
    lost = tuple(replace(node, connection_state=LinkState.LOST) for node in state.nodes.nodes)
    state = replace(state, nodes=replace(state.nodes, nodes=lost))
    assert {node_status_label(state, node).display_state for node in lost} == {"stale"}


@pytest.mark.parametrize("samba", [NO_ANSWER, shares.with_ctdb(in_recovery=True)])
def test_the_lost_node_leads_in_the_first_seconds(samba):
    verdict = verdict_of(having(without_link(office()), share=samba))
    assert (verdict.severity, verdict.title, verdict.alert_count) == (Severity.CRITICAL, "node3 is not responding", 1)
    assert any(problem.is_outage for problem in verdict.related_problems)


def test_the_headline_before_the_loss_is_noticed():
    verdict = verdict_of(having(office(), share=NO_ANSWER))
    assert (verdict.severity, verdict.title) == (Severity.CRITICAL, "It is unknown whether the shares work")
