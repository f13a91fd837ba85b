"""DRBD in the reboot check, maintenance, failure simulation, drift and discovery."""

from dataclasses import replace
from unittest.mock import Mock

import pytest

from nasclustergui.cluster.maintenance.model import MaintenanceFacts, MaintenanceWork
from nasclustergui.cluster.maintenance.plans import maintenance_order, plan_maintenance
from nasclustergui.cluster.reboot.decision import answer_for_effect
from nasclustergui.core.command import Result
from nasclustergui.core.errors import PlanOutdated
from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.core.recipe import build_plan
from nasclustergui.local.profile_toml import format_profile, parse_profile
from nasclustergui.machines.daemons.coverage import DaemonInventory
from nasclustergui.machines.daemons.model import Daemon, NodeDaemons
from nasclustergui.subsystems.drbd import discovery
from nasclustergui.subsystems.drbd.subsystem import DRBD
from nasclustergui.subsystems.gluster import discovery as gluster_discovery
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from tests.recorded.drbd_states import (
    CONFIGURATION,
    RECORDINGS,
    SECRET,
    cluster_with,
    files,
    recorded,
    recorded_tags,
    snapshot_output,
    state_of,
    synthetic_version_9,
)

PROFILE = Profile("nas", (NodeProfile("node1", "10.77.0.11"), NodeProfile("node2", "10.77.0.12")))
RUNS_DRBD = NodeDaemons((Daemon("drbd", "drbd_w_r0", kernel_thread=True),))


def harm(state, *nodes, disks=()) -> Harm:
    effects = DRBD.impact(state, FailureScenario(frozenset(nodes), frozenset(disks)))
    return max((effect.harm for effect in effects), default=Harm.NONE)


def reboot_answer(state, node: str, dry_run: str = "accepted") -> str:
    nodes = frozenset({node})
    manager = Mock(read_fresh=lambda _job: state, run=Mock(return_value=Result(0, f"{dry_run}\n@end")))
    live = DRBD.check_reboot(state, manager, Mock(), nodes, Job("check"))
    return max(map(answer_for_effect, (*DRBD.impact(state, FailureScenario(nodes)), *live))).name


@pytest.mark.parametrize(
    ("name", "node", "answer"),
    [
        ("mounted", "node1", "NO"),
        ("mounted", "node2", "GO"),
        ("dual-primary", "node1", "GO"),
        ("primary-diskless", "node1", "NO"),
        ("primary-lost", "node2", "NO"),
        ("disconnected-manually", "node1", "GO"),
        ("split-brain", "node1", "NO"),
    ],
)
def test_reboot_check(name, node, answer):
    assert reboot_answer(recorded(name), node) == answer


@pytest.mark.parametrize(
    "fault",
    [{"enabled": []}, files(r0=CONFIGURATION, bad="{"), files(), files(r0=CONFIGURATION.replace(SECRET, "other"))],
)
def test_resource_must_come_back_after_the_reboot(fault):
    assert reboot_answer(recorded("mounted", node2=fault), "node2") == "NO"


@pytest.mark.parametrize(
    ("option", "answer"),
    [("protocol A", "NO"), ("allow-two-primaries", "NO"), ("protocol C", "GO"), ("max-buffers 8000", "GO")],
)
def test_nodes_must_be_able_to_reconnect_after_the_reboot(option, answer):
    edited = files(r0=CONFIGURATION.replace("net {", f"net {{ {option};"))
    assert reboot_answer(recorded("mounted", node2=edited), "node2") == answer


@pytest.mark.parametrize(
    ("dry_run", "answer"),
    [("", "NO"), ("drbd.d/r0.res:3:", "NO"), ("accepted detach attach", "NO"), ("accepted net-options connect", "GO")],
)
def test_drbdadm_must_accept_the_files_and_find_the_same_disks(dry_run, answer):
    assert reboot_answer(recorded("mounted"), "node2", dry_run) == answer


@pytest.mark.parametrize(("name", "answer"), [("first-sync", "WAIT"), ("sync-paused", "NO")])
def test_sync_source_waits_only_for_a_running_resync(name, answer):
    assert reboot_answer(recorded(name, node1={"Pacemaker": ["r0"]}), "node1") == answer


@pytest.mark.parametrize("name", RECORDINGS)
def test_losing_more_is_never_milder(name):
    state = recorded(name)
    assert harm(state, "node1", "node2") >= max(harm(state, "node1"), harm(state, "node2"))


def test_only_the_disk_with_the_last_copy_loses_data():
    disks = [("node2", "/dev/vdb")]
    assert harm(recorded("mounted"), disks=disks) is Harm.REDUCED_REDUNDANCY
    assert harm(recorded("disconnected-manually"), disks=disks) is Harm.DATA_LOSS


def test_diskless_tiebreaker_keeps_quorum_in_synthetic_version_9_output():
    state = state_of(**{node: synthetic_version_9(node) for node in ("node1", "node2", "node3")})
    assert (harm(state, "node3"), harm(state, "node2")) == (Harm.NONE, Harm.REDUCED_REDUNDANCY)
    assert frozenset({"node2", "node3"}) in DRBD.critical_node_sets(state, 2)


@pytest.mark.parametrize(("failed", "expected"), [((), "ok"), (("node2",), "warn"), (("node1",), "critical")])
def test_topology_shows_the_simulated_state(failed, expected):
    (row,) = DRBD.topology_rows(recorded("mounted"), FailureScenario(frozenset(failed)))
    assert row.state == expected


def test_maintenance_switches_over_in_a_plan_that_can_be_rolled_back():
    cluster = cluster_with(recorded("mounted"))
    cluster = replace(cluster, states_by_subsystem={"drbd": cluster.states_by_subsystem["drbd"]})
    assert maintenance_order(MaintenanceFacts(cluster), ["node1", "node2"]) == ("node2", "node1")
    facts = MaintenanceFacts(cluster, boot_ids={"node1": "boot"}, user="anna")
    plan = plan_maintenance(facts, ["node1"], MaintenanceWork(reboot=True))
    assert plan.rollback_on_failure
    assert [step.title.split()[0] for step in plan.steps] == ["Wait", "Unmount", "Demote", "Promote", "Mount"]
    work = build_plan(plan.follow_up_recipe)
    assert work.steps[-1].title == "Reboot node1"
    assert not any("switches_over" in step.driver_args for step in work.steps)


def test_maintenance_waits_for_the_resync_and_stops_at_a_split_brain():
    def pending(name):
        return list(DRBD.pending_recovery(recorded("mounted"), recorded(name), Mock(), Mock(), "node1", Job("wait")))

    assert pending("survivor-promoted")
    assert pending("old-primary-back")
    assert not pending("split-brain-repaired")
    with pytest.raises(PlanOutdated):
        pending("split-brain")


def test_drift_ignores_layout_and_hides_the_secret():
    def drifts(text):
        return list(DRBD.drifts(recorded("mounted", node2=files(other=text)), None, Mock(), Job("drift")))

    assert drifts("common { protocol C; } # the default\n" + CONFIGURATION.replace(";", ";\n")) == []
    option, secret = drifts(CONFIGURATION.replace("crc32c", "md5").replace(SECRET, "sesame"))
    assert (option.node, option.desired_value, option.file_value) == ("node2", "crc32c", "md5")
    assert secret.values == ("", "differs", "")


def test_discovery_finds_the_peer_and_offers_the_nodes():
    node = Mock(run=lambda *_arguments: Result(0, snapshot_output("node1", recorded_tags("mounted")["node1"])))
    node.name = "10.77.0.11"
    (neighbour,) = discovery.detect(node, RUNS_DRBD, Job("detect")).peers
    assert (neighbour.hosts, neighbour.is_current_member) == (("node2", "10.77.0.12"), True)
    inventory = DaemonInventory(PROFILE, {"node1": RUNS_DRBD, "node2": RUNS_DRBD})
    assert [gap.key for gap in discovery.find_gaps(None, inventory)] == ["drbd/node1", "drbd/node2"]
    extended = replace(inventory, profile=discovery.extend_profile(inventory, {}).profile)
    assert list(discovery.find_gaps(recorded("mounted"), extended)) == []


def test_gluster_is_turned_off_only_while_no_node_runs_it():
    def offer(profile, **scans):
        return gluster_discovery.extend_profile(DaemonInventory(profile, scans), {}).profile

    assert offer(PROFILE, node1=RUNS_DRBD).gluster
    turned_off = offer(PROFILE, node1=RUNS_DRBD, node2=RUNS_DRBD)
    assert GLUSTER.not_configured_error(parse_profile(format_profile(turned_off), "nas.toml"))
    scans = {"node1": NodeDaemons((Daemon("gluster", "glusterd"),))}
    assert [gap.key for gap in gluster_discovery.find_gaps(None, DaemonInventory(turned_off, scans))] == [
        "gluster/node1"
    ]
    assert offer(turned_off, **scans) == PROFILE


def test_replication_address_must_be_configured():
    state = recorded("mounted")
    addresses = "accepted\n@address static 10.77.0.12\n@address dynamic 192.0.2.7"
    assert reboot_answer(state, "node2", addresses) == "NO"
    assert reboot_answer(state, "node2", f"{addresses}\n@configured 10.77.0.12") == "GO"


@pytest.mark.parametrize(
    ("tags", "cause"),
    [
        ({"version": [""], "event": [], "no_module": ["yes"]}, "has no DRBD module"),
        ({"address": ["192.0.2.7"]}, "does not have its replication address 10.77.0.11"),
    ],
)
def test_resource_that_cannot_start_says_why(tags, cause):
    (problem,) = DRBD.problems(state_of(node1=tags, node2=recorded_tags("disconnected-manually")["node2"]), ())
    assert cause in problem.text
