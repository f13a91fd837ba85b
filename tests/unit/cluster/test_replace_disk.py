"""A dead disk is reported as a disk, and its replacement loses no copy that is needed."""

import re
from dataclasses import replace

import pytest

from nasclustergui.cluster.node_status import node_status_label
from nasclustergui.cluster.probes.health import probe_problems
from nasclustergui.cluster.storage.read import storage_report
from nasclustergui.cluster.storage.replace_disk.facts import DiskReplacementFacts
from nasclustergui.cluster.storage.replace_disk.plans import plan_replace_data_disk
from nasclustergui.cluster.verdict import compute_verdict, find_problems
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.probes import EndpointStatus, FailureKind, Observation, ProbeOutcome
from nasclustergui.machines.block_devices.data_disks import DiskCondition, DiskIdentity
from nasclustergui.machines.block_devices.model import DiskFinding, DiskFindingKind
from nasclustergui.machines.details.model import BlockDevice, MachineDetails, MachineFacts
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.ceph import health
from nasclustergui.subsystems.ceph.diagnosis import contact_problems
from nasclustergui.subsystems.ceph.disk_terms import in_disk_terms
from nasclustergui.subsystems.ceph.endpoints import endpoints
from nasclustergui.subsystems.ceph.model import HealthCheck, HealthStatus, Listener
from nasclustergui.subsystems.ceph.osds.filling import filling_obstacle
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.subsystems.gluster.bricks.only_copy import OnlyGoodCopy
from tests.recorded import ceph_states, pools
from tests.recorded.states import having
from tests.support import disk_states, probe_states
from tests.support.data_disk_states import (
    NEW,
    RECORD,
    SUCCESSOR,
    TB,
    dead_osd,
    facts_of,
    office_ceph,
    refilling,
    refilling_osd,
    with_brick,
    with_failing_smart,
    with_osd,
    without_osd_2,
)

CEPH_WORDS = re.compile(r"\b(osds?|pgs?|pools?|placement groups?)\b|OSD_|PG_|RAW TEXT", re.IGNORECASE)
IN_USE = replace(NEW, findings=(DiskFinding(DiskFindingKind.SIGNATURE, "ceph_bluestore"),))


def headline(state: ClusterState) -> Problem:
    problem = compute_verdict(state, find_problems(state)).most_urgent_problem
    assert problem is not None
    return problem


def words_of(problem: Problem) -> str:
    return " ".join((problem.title, problem.text, *problem.advice, problem.action.label))


def node_state(state: ClusterState) -> str:
    return node_status_label(state, state.nodes.node("node3")).display_state


def ceph_commands(facts: DiskReplacementFacts, new: str = NEW.serial) -> list[str]:
    """Return the plan's changes to Ceph, its waits and the creation of an OSD."""
    commands = []
    for step in plan_replace_data_disk(facts, new, "office").steps:
        if step.command.argv[:2] in (("ceph", "osd"), ("ceph", "pg")):
            commands.append(" ".join(step.command.argv[1:5]).replace("pg stat", "wait"))
        elif "ceph-volume" in step.title:
            commands.append(f"create {' '.join(step.command.argv[12:])}".strip())
    return commands


@pytest.mark.parametrize(
    "state",
    [dead_osd(), dead_osd(2), dead_osd(is_in=False, flags=frozenset({"autoout"})), with_brick(DiskCondition.MISSING)],
)
def test_dead_disk_is_the_only_alert_and_names_its_node_and_serial_number(state: ClusterState) -> None:
    problem = headline(state)
    assert (problem.title, problem.severity) == ("Disk WX12 in node3 has failed", Severity.CRITICAL)
    assert problem.action.command == "storage.replace-disk:node3:WX12"
    assert not CEPH_WORDS.search(words_of(problem))
    assert "rebuilt" not in problem.text
    assert not compute_verdict(state, find_problems(state)).other_problems
    assert node_state(state) == "critical"


def test_storage_page_lists_the_vanished_disk_and_not_the_blank_one_in_its_slot_as_failed() -> None:
    facts = MachineFacts(devices=(BlockDevice("/dev/sdb", NEW.size, serial=NEW.serial),))
    report = storage_report(replace(dead_osd(), machine_details={"node3": MachineDetails(facts=facts)}))
    rows = {item.disk.device.serial: (item.status[0], item.disk.used_by) for item in report.disks}
    assert rows == {NEW.serial: ("unknown", ()), "WX12": ("critical", ("osd.2",))}


def test_old_disk_is_named_while_its_successor_fills() -> None:
    problem = headline(refilling_osd())
    assert (problem.title, problem.severity) == ("Disk WX12 in node3 is being replaced", Severity.WARN)
    assert "ZC19 is being filled" in problem.text
    assert node_state(refilling_osd()) == "warn"


def test_disk_that_is_merely_offline_beside_a_dead_one_is_reported_by_itself() -> None:
    state = having(dead_osd(2), ceph=ceph_states.with_osds_down(dead_osd(2).state_of(CEPH), 3))
    problems = {problem.title: problem.action.command for problem in find_problems(state)}
    assert problems["A disk in node1 is offline"] == "ceph.osds.restart:3"
    plan = plan_replace_data_disk(facts_of(state, NEW), NEW.serial, "office")
    assert plan.main_consequences[0].title == "Another disk is offline too"


def test_successor_that_dies_is_reported_under_its_own_number() -> None:
    changes = {"identity": replace(SUCCESSOR, path=""), "content": "uuid-new", "replacement": RECORD}
    state = with_osd(without_osd_2(office_ceph()), DiskCondition.MISSING, **changes)
    assert headline(state).title == "Disk ZC19 in node3 has failed"


def test_ceph_names_a_disk_that_its_node_has_never_noted() -> None:
    ceph = without_osd_2(office_ceph(), disk_id="WDC_WD40EFRX-68N32N0_WD-WCC7K1")
    state = with_osd(ceph, DiskCondition.UNKNOWN, identity=DiskIdentity())
    assert headline(state).title == "Disk WD-WCC7K1 in node3 has failed"


@pytest.mark.parametrize("changes", [{}, {"is_in": False, "flags": frozenset({"autoout"})}])
def test_stopped_daemon_is_no_dead_disk_and_keeps_its_node_from_turning_green(changes: dict[str, object]) -> None:
    state = with_osd(without_osd_2(office_ceph(), **changes))
    assert "A disk in node3 is offline" in [problem.title for problem in find_problems(state)]
    assert not [problem for problem in find_problems(state) if CEPH_WORDS.search(words_of(problem))]
    assert node_state(state) == "warn"


@pytest.mark.parametrize("state", [with_osd(office_ceph()), with_brick()])
def test_dying_disk_offers_its_replacement_but_its_successor_in_the_slot_does_not(state: ClusterState) -> None:
    problem = headline(with_failing_smart(state))
    assert (problem.title, problem.action.label) == ("Disk WX12 in node3 is failing", "Replace disk…")
    successor = with_failing_smart(with_osd(office_ceph(), identity=replace(SUCCESSOR, path="/dev/sdb")))
    assert "ZC19" not in words_of(headline(successor))


@pytest.mark.parametrize(
    "code",
    [
        *("OSD_NEARFULL", "OSD_BACKFILLFULL", "OSD_FULL", "POOL_NEARFULL", "POOL_FULL", "PG_BACKFILL_FULL"),
        *("PG_DEGRADED", "PG_AVAILABILITY", "PG_DAMAGED", "PG_NOT_DEEP_SCRUBBED", "SLOW_OPS", "RECENT_CRASH"),
        *("BLUESTORE_SLOW_OP_ALERT", "OSD_FLAGS", "OSDMAP_FLAGS", "OSD_TOO_MANY_REPAIRS", "OBJECT_UNFOUND"),
    ],
)
def test_only_an_office_gets_other_words_for_the_health_checks(code: str) -> None:
    checks = (HealthCheck(code, HealthStatus.WARNING, "RAW TEXT", ("osd.2 RAW TEXT",)),)
    (problem,) = health.problems(replace(office_ceph(), checks=checks))
    assert not CEPH_WORDS.search(words_of(problem))
    assert "RAW TEXT" in health.problems(replace(ceph_states.healthy(), checks=checks))[0].title


@pytest.mark.parametrize("answers", [(False, False), (True, False)], ids=("silent", "cut off"))
def test_failed_probes_of_an_office_speak_of_disks(answers: tuple[bool, bool]) -> None:
    ceph = office_ceph()
    ceph = replace(ceph, osds=tuple(replace(osd, listeners=(Listener(f"10.0.0.{osd.id}", 6800),)) for osd in ceph.osds))
    silence = Observation("node1", ProbeOutcome.FAILED, failure=FailureKind.NO_RESPONSE)
    statuses = [
        EndpointStatus(endpoint, tuple(probe_states.result(probe, silence) for probe in endpoint.probes))
        for endpoint in endpoints(ceph, ceph.profile)
    ]
    contacts = {ceph.osds[0]: dict(zip(("node2", "node3"), answers, strict=True))}
    causes = [in_disk_terms(ceph, problem) for problem in contact_problems(ceph, contacts, statuses)]
    problems = [*causes, *probe_problems(probe_states.probes_state(*statuses), ())]
    assert len(problems) > 2
    assert [problem.title for problem in problems if CEPH_WORDS.search(words_of(problem))] == []


def test_dead_osd_keeps_its_id_and_its_weight_unless_the_size_changes() -> None:
    same = ["osd destroy 2 --yes-i-really-mean-it", "create 2 3.60000 node3", "osd in 2", "wait"]
    assert ceph_commands(facts_of(dead_osd(2), NEW)) == same
    larger = ceph_commands(facts_of(dead_osd(2), replace(NEW, size=8 * TB)))
    assert larger == [*same[:3], "osd crush reweight osd.2", "wait"]
    assert ceph_commands(facts_of(dead_osd(flags=frozenset({"destroyed"})), NEW)) == same[1:]
    assert ceph_commands(facts_of(refilling_osd(), IN_USE), new="") == same[2:]


def test_working_osd_is_copied_first_and_relieves_its_neighbour_before_it_burdens_it() -> None:
    removal = ["osd crush reweight osd.2", "wait", "osd out 2", "osd purge 2"]
    assert ceph_commands(facts_of(with_osd(office_ceph()), NEW)) == ["create", *removal]
    assert ceph_commands(facts_of(with_osd(office_ceph(2)), NEW)) == ["create", "wait", *removal]
    assert ceph_commands(facts_of(with_osd(office_ceph())), new="") == ["osd add-noout osd.2"]


def test_smaller_disk_must_hold_the_volumes_at_their_full_size() -> None:
    smaller = replace(NEW, size=3 * TB)
    with pytest.raises(InvalidInput, match=r"too small: it has 2\.7.TiB, and the volumes need 3\.2.TiB"):
        ceph_commands(facts_of(dead_osd(), smaller))
    assert "osd crush reweight osd.2" in ceph_commands(facts_of(dead_osd(), smaller, volume_bytes=2 * TB))
    with pytest.raises(InvalidInput, match=r"too small: it has 40\.0.GiB, and the volumes need 52\.6.GiB"):
        ceph_commands(facts_of(with_brick(DiskCondition.MISSING), replace(NEW, size=40 << 30)))


@pytest.mark.parametrize(
    ("acting", "states", "is_allowed"),
    [((0,), "undersized+degraded+peered", True), ((0,), "down", False), ((0, 1), "active+recovery_unfound", False)],
)
def test_dead_osd_is_given_up_only_if_all_data_has_a_source(
    acting: tuple[int, ...], states: str, is_allowed: bool
) -> None:
    ceph = replace(dead_osd().state_of(CEPH), placement_groups=(ceph_states.groups(1, acting, states),))
    facts = facts_of(having(dead_osd(), ceph=ceph), NEW)
    if is_allowed:
        assert ceph_commands(facts)
    else:
        with pytest.raises(InvalidInput, match="may be only on this disk"):
            ceph_commands(facts)


def test_working_disk_is_not_taken_out_while_another_copy_is_missing() -> None:
    offline = pools.state(pools.with_bricks(disk_states.DATA, {"online": False}))
    for state in (with_osd(ceph_states.with_osds_down(office_ceph(), 0)), having(with_brick(), gluster=offline)):
        with pytest.raises(InvalidInput, match="still needed"):
            ceph_commands(facts_of(state), new="")


def test_layouts_that_a_new_disk_would_lose_are_refused() -> None:
    facts = facts_of(dead_osd(), NEW)
    with pytest.raises(InvalidInput, match="encrypted"):
        ceph_commands(replace(facts, osd=replace(facts.osd, is_encrypted=True)))
    with pytest.raises(InvalidInput, match="one disk to itself"):
        ceph_commands(facts_of(with_brick(is_shared=True), NEW))


def test_brick_with_the_only_good_copy_is_left_to_the_wizard() -> None:
    facts = facts_of(with_brick(DiskCondition.UNREADABLE), NEW)
    (brick,) = facts.bricks
    only_copy = {brick.diagnosis.brick: OnlyGoodCopy("data", brick.diagnosis.brick, 1, 3, "It has the only good copy.")}
    brick = replace(brick, findings=replace(brick.findings, only_good_copy_by_brick=only_copy))
    with pytest.raises(InvalidInput, match="only good copy"):
        ceph_commands(replace(facts, bricks=(brick,)))


def test_wait_ends_with_the_new_disks_copies_even_if_another_disk_is_dead() -> None:
    filling = refilling(office_ceph())
    assert filling_obstacle(filling, "node3", NEW.path)
    assert (
        filling_obstacle(replace(filling, placement_groups=office_ceph().placement_groups), "node3", NEW.path) is None
    )
    second_dead = ceph_states.with_osds_down(filling, 0)
    for acting, is_filled in (((1,), False), ((1, 2), True)):
        placement = (ceph_states.groups(1, acting, "active+undersized+degraded"),)
        assert (
            filling_obstacle(replace(second_dead, placement_groups=placement), "node3", NEW.path) is None
        ) is is_filled
