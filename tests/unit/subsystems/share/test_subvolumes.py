"""Snapshots and size limits on failover volumes: the plans, the problems, and when the nodes' timer acts."""

import time
from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime
from pathlib import Path

import pytest

from nasclustergui.core.errors import InvalidInput, NameTaken, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.plan import Risk
from nasclustergui.core.resources import bundled_path
from nasclustergui.core.snapshot_schedules import SchedulePeriod, SnapshotSchedule
from nasclustergui.subsystems.share.availability import is_share_full
from nasclustergui.subsystems.share.config.subvolumes import DFREE_COMMAND, SCHEDULES, format_schedules
from nasclustergui.subsystems.share.health import problems
from nasclustergui.subsystems.share.model.failover import SubvolumeContents, SubvolumeQuota, SubvolumeSnapshot
from nasclustergui.subsystems.share.model.share_spec import ShareSpec
from nasclustergui.subsystems.share.model.usage import ShareUsage
from nasclustergui.subsystems.share.smb.plans import plan_create_share, plan_edit_share
from nasclustergui.subsystems.share.subvolumes import plans
from nasclustergui.subsystems.share.subvolumes.desired import maintenance_needs
from nasclustergui.subsystems.share.subvolumes.read import parse_report, with_subvolume_limits
from nasclustergui.subsystems.share.subvolumes.space_texts import share_space_texts, volume_space_texts
from tests.support import failover_states
from tests.support.subvolume_states import HEALTHY, LIMIT, SCHEDULED, SPEC, TROUBLES, holder_report, with_reports

pytest.importorskip("fcntl")
with pytest.MonkeyPatch.context() as patch:
    patch.syspath_prepend(bundled_path("node"))
    patch.syspath_prepend(bundled_path("subvolumes"))
    from nascluster_node.failover_snapshots import Snapshot
    from nascluster_node.share_alarms import parse_registry
    from nascluster_subvolumes.folders import find_folders
    from nascluster_subvolumes.schedules import Schedule

DAILY = SnapshotSchedule("fast", SchedulePeriod.DAILY, keep=7, hour=3)
NIGHTLY = Schedule("daily", keep=2, weekday=0, hour=2, minute=30)


def titles(state) -> set[str]:
    return {problem.title for problem in problems(state)}


def test_healthy_share_adds_no_problem() -> None:
    assert titles(HEALTHY) == titles(failover_states.HEALTHY)


@pytest.mark.parametrize("title", TROUBLES)
def test_each_fault_is_a_problem(title: str) -> None:
    assert titles(TROUBLES[title]) - titles(HEALTHY) == {title}


def test_node_without_the_timer_needs_it() -> None:
    state = TROUBLES["node3 lacks the timer for snapshots and size limits"]
    assert [need.node for need in maintenance_needs(state)] == ["node3"]
    plan = plans.plan_create_snapshot(state, "projects", "manual", "office")
    assert [step.node for step in plan.steps] == ["node3", "node3", "node2"]


@pytest.mark.parametrize("label", ["", "auto-daily", "a_b", "../x", "-r", "größe", "x" * 65])
def test_invalid_label_is_refused(label: str) -> None:
    with pytest.raises(InvalidInput):
        plans.plan_create_snapshot(HEALTHY, "projects", label, "office")


def test_refusals_name_their_reason() -> None:
    with pytest.raises(InvalidInput, match="GlusterFS takes snapshots of whole volumes"):
        plans.plan_create_snapshot(HEALTHY, "team", "manual", "office")
    with pytest.raises(InvalidInput, match="not mounted"):
        plans.plan_create_snapshot(failover_states.MOVING, "projects", "manual", "office")
    with pytest.raises(InvalidInput, match="not a btrfs subvolume"):
        plans.plan_delete_snapshots(HEALTHY, "fast/plain", ("x",), "office")
    with pytest.raises(NotFound):
        plans.plan_delete_snapshots(HEALTHY, "projects", ("../projects",), "office")
    with pytest.raises(InvalidInput, match="top of the volume"):
        plan_create_share(HEALTHY, replace(SPEC, name="inner", directory="projects/inner"), "office")


def test_two_shares_of_one_subvolume_cannot_prune_each_others_snapshots() -> None:
    inner = replace(failover_states.PROJECTS, name="inner", directory="projects/inner")
    with pytest.raises(NameTaken, match="projects"):
        plans.plan_schedule_snapshots(replace(HEALTHY, shares=(*HEALTHY.shares, inner)), "inner", DAILY, "office")


def test_keeping_fewer_snapshots_than_exist_is_destructive() -> None:
    for keep, risk in ((2, Risk.SAFE), (1, Risk.DESTRUCTIVE)):
        assert plans.plan_schedule_snapshots(HEALTHY, "projects", replace(DAILY, keep=keep), "office").risk is risk


def test_share_of_the_whole_volume_hides_the_snapshots_first() -> None:
    whole = replace(failover_states.PROJECTS, name="all", directory="", parameters={"veto files": "/.ctdb/"})
    plan = plans.plan_create_snapshot(replace(HEALTHY, shares=(*HEALTHY.shares, whole)), "projects", "manual", "office")
    assert plan.steps[0].command.argv[-3:] == ("all", "veto files", "/.snaps/.ctdb/")


def test_limit_and_previous_versions_install_the_program_once() -> None:
    spec = ShareSpec("scans", "fast", directory="scans", size_limit=2**30, previous_versions=True)
    steps = plan_create_share(failover_states.HEALTHY, spec, "lab").steps
    installing = [step.node for step in steps if step.title == "Install the program for snapshots and size limits"]
    assert installing == ["node1", "node2", "node3"]


def test_setting_the_limit_again_restores_what_clients_see() -> None:
    parameters = {name: value for name, value in SCHEDULED.parameters.items() if name != DFREE_COMMAND}
    state = with_reports(holder_report(), share=replace(SCHEDULED, parameters=parameters))
    (step,) = plan_edit_share(state, "projects", {"size_limit": LIMIT}, "office").steps
    assert DFREE_COMMAND.encode() in step.file_change.new
    assert SCHEDULES.encode() in step.file_change.new


def test_usage_is_that_of_the_subvolume_and_unknown_while_it_is_counted() -> None:
    of_volume = {"projects": ShareUsage("projects", 1, 2)}
    full = with_reports(holder_report(quota=SubvolumeQuota(LIMIT, LIMIT - 200_000)))
    usage = with_subvolume_limits(full, of_volume)
    assert usage == {"projects": ShareUsage("projects", LIMIT - 200_000, LIMIT)}
    assert is_share_full(replace(full, usage=tuple(usage.values())), SCHEDULED)
    assert with_subvolume_limits(TROUBLES["The size limit of share projects is not enforced"], of_volume) == {}


@pytest.mark.parametrize(("age", "periods"), [(4000, ("hourly",)), (4300, ()), (-86400, ())])
def test_snapshot_is_overdue_by_the_nodes_clock(age: int, periods: tuple[str, ...]) -> None:
    times = {"auto-hourly_x": 10**9 - age, "manual_x": 10**9}
    subvolumes = {"projects": {"snapshots": times, "quota": None, "copies_on_write": True}}
    held = {"subvolumes": subvolumes, "last_run": {}, "is_empty": False}
    data = {"version": 1, "time": 10**9, "volumes": {"fast": held}}
    assert parse_report(data, "fast").subvolumes[0].current_periods == periods


@pytest.mark.parametrize(("lapsed_for", "severity"), [(30, Severity.BUSY), (900, Severity.WARN)])
def test_limit_that_lapses_after_pruning_is_a_warning_only_if_that_lasts(lapsed_for: int, severity: Severity) -> None:
    subvolumes = {"projects": {"snapshots": {}, "quota": (LIMIT, 0, False), "copies_on_write": True}}
    held = {"subvolumes": subvolumes, "last_run": {"lapsed_at": 10**9 - lapsed_for}, "is_empty": False}
    report = parse_report({"version": 4, "time": 10**9, "volumes": {"fast": held}}, "fast")
    assert [it.severity for it in problems(with_reports(report)) if it.key.endswith("/unenforced")] == [severity]


def test_full_volume_and_share_say_what_holds_their_space() -> None:
    snapshots = (SubvolumeSnapshot("auto-daily_20261123-020000", 0, size=10**13),)
    report = holder_report(snapshots=snapshots, contents=SubvolumeContents(2**30, 2**20, overwritten=2**31))
    top, projects = report.subvolumes
    state = with_reports(replace(report, subvolumes=(replace(top, contents=SubvolumeContents(0, 0, 0)), projects)))
    text = " ".join(volume_space_texts(state, state.failover_volumes["fast"])).replace("\xa0", " ")
    for part in ("Files hold 1.0 GiB", "bins 1.0 MiB", "parts of files 2.0 GiB", "Those of projects", "a copy made"):
        assert part in text
    assert "Snapshots" not in " ".join(share_space_texts(projects))


def test_node_reads_the_schedules_that_the_application_stores() -> None:
    weekly = SnapshotSchedule("fast", SchedulePeriod.WEEKLY, keep=4, minute=5, hour=23, weekday=6)
    shares = {
        "homes": ("/srv/failover/fast/homes/%u", format_schedules([weekly, DAILY])),
        "all": ("/srv/failover/fast", "hourly,24,0,00:15 hourly,0,0,00:15 daily,1,0,25:00"),
        "inner": ("/srv/failover/fast/homes/anna", "daily,1,0,01:00"),
        "moved": ("/srv/gluster/files/moved", "daily,1,0,01:00"),
    }
    registry = "\n".join(
        f"[{name}]\n\tpath = {path}\n\t{SCHEDULES} = {value}\n" for name, (path, value) in shares.items()
    )
    folders = find_folders("fast", parse_registry(registry))
    assert {name: folder.schedules for name, folder in folders.items()} == {
        "": [Schedule("hourly", 24, 0, 0, 15)],
        "homes": [Schedule("daily", 7, 0, 3, 0), Schedule("weekly", 4, 6, 23, 5)],
    }


@pytest.fixture
def berlin_time() -> Iterator[None]:
    with pytest.MonkeyPatch.context() as zone:
        zone.setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3")
        time.tzset()
        yield
    time.tzset()


@pytest.mark.usefixtures("berlin_time")
@pytest.mark.parametrize("start", ["2027-03-22T12:00Z", "2027-10-25T12:00Z"])
@pytest.mark.parametrize(("period", "count"), [("hourly", 240), ("daily", 10), ("weekly", 1)])
def test_each_time_is_due_once_while_the_clocks_change(start: str, period: str, count: int) -> None:
    schedule = NIGHTLY._replace(period=period)
    first = int(datetime.fromisoformat(start).timestamp())
    taken: list[Snapshot] = []
    for now in range(first, first + 10 * 86400, 600):
        if schedule.is_due(taken[-1:], now):
            taken.append(Snapshot(f"auto-{period}_x", now, Path()))
    assert len(taken) == 1 + count  # The first one is taken at once.


def test_retention_spares_other_labels_and_snapshots_from_a_wrong_clock() -> None:
    now = 10**9
    labels_and_days = (("auto-daily", -9), ("manual", -8), ("auto-daily", -3), ("auto-daily", -2), ("auto-daily", 400))
    snapshots = [Snapshot(f"{label}_x", now + days * 86400, Path()) for label, days in labels_and_days]
    assert NIGHTLY.is_due(snapshots, now)
    assert NIGHTLY.expired(snapshots, now) == snapshots[:1]
