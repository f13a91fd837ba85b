"""The snapshots, previous versions and recycle bins of new shares, and the plan that gives them to older ones."""

from argparse import Namespace
from dataclasses import replace
from types import SimpleNamespace
from unittest.mock import MagicMock

import pytest

from nasclustergui.cli.arguments import build_parser
from nasclustergui.console.ensure import is_already_ensured
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken
from nasclustergui.core.plan import Consequence, Plan, Risk
from nasclustergui.core.share_volume import FailoverShareVolume, GlusterShareVolume
from nasclustergui.subsystems.share.config.parameters import RECYCLE_DAYS
from nasclustergui.subsystems.share.config.subvolumes import SCHEDULES
from nasclustergui.subsystems.share.corrections import read_corrections
from nasclustergui.subsystems.share.model.failover import Subvolume, SubvolumeSnapshot
from nasclustergui.subsystems.share.model.shares import ALARM_PARAMETER, SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.recovery.saved import _parse_shares
from nasclustergui.subsystems.share.smb import cli
from nasclustergui.subsystems.share.smb.protection_plans import plan_protect_shares
from nasclustergui.subsystems.share.storage.conversion import convert_share
from nasclustergui.subsystems.share.subvolumes import cli as snapshot_cli
from tests.support.failover_states import MOVING, PATH, PROJECTS
from tests.support.shares import PROFILE, with_nodes
from tests.support.subvolume_states import HEALTHY, SCHEDULED, holder_report, with_reports

DEFAULT_SCHEDULES = "hourly,24,0,00:00 daily,14,0,02:00 weekly,8,0,02:00"
UNPROTECTED = with_reports(holder_report(snapshots=()), share=PROJECTS)


def parse(line: str) -> Namespace:
    return build_parser().parse_args(["share", *line.split()])


@pytest.fixture
def run(monkeypatch: pytest.MonkeyPatch):
    """Return a function that gives the plan of a command. The volume's folder "plain" is no subvolume."""

    def plan_of(handler, options: Namespace, state: ShareState = HEALTHY) -> Plan:
        for module in (cli, snapshot_cli):
            for name in ("read_fresh_state", "read_state", "read_configured_state"):
                monkeypatch.setattr(module, name, lambda _session: state, raising=False)
            monkeypatch.setattr(module, "run_plan_command", lambda _session, plan, _options: plan)
        monkeypatch.setattr(cli, "run_query", lambda *_arguments: frozenset({"plain"}))
        return handler(SimpleNamespace(profile=PROFILE, nodes={}), options)

    return plan_of


def stored(plan: Plan, name: str) -> dict[str, str]:
    (step,) = (step for step in plan.steps if step.title == f"Store {name} in Samba's registry")
    return dict(line.split(" = ", 1) for line in step.file_change.new.decode().splitlines())


def protection(parameters: dict[str, str]) -> str:
    modules = parameters["vfs objects"].split()
    has = {"snapshots": SCHEDULES in parameters, "versions": "shadow_copy2" in modules, "bin": "recycle" in modules}
    return " ".join([*filter(has.get, has), parameters.get(RECYCLE_DAYS, "")]).strip()


def with_share(state: ShareState, share: SmbShare) -> ShareState:
    return replace(state, shares=(*(each for each in state.shares if each.name != share.name), share))


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        ("fast", "snapshots versions bin 30"),
        ("fast --purpose=homes", "snapshots versions bin"),
        ("fast --purpose=archive", "snapshots versions"),
        ("fast --purpose=time-machine --size-limit=1GB", ""),
        ("fast --directory=/", "snapshots versions"),
        ("fast --directory=projects/inner", "versions bin 30"),
        ("fast --directory=plain/inner", "bin 30"),
        ("fast --no-recycle-bin", "snapshots versions"),
        ("fast --no-snapshots --recycle-days=7", "versions bin 7"),
        ("fast --no-protection", ""),
        ("fast --no-protection --recycle-bin --snapshots", "snapshots bin"),
        ("files", ""),
    ],
)
def test_new_share_gets_what_is_possible(run, arguments: str, expected: str) -> None:
    plan = run(cli.create, parse(f"create new {arguments}"))
    assert protection(stored(plan, "new")) == expected
    assert (plan.steps[-1].title == "Take the first snapshot of new") == ("snapshots" in expected)
    assert stored(plan, "new").get(SCHEDULES, DEFAULT_SCHEDULES) == DEFAULT_SCHEDULES
    assert plan.step_risk is Risk.SAFE


def test_share_can_be_created_while_a_node_is_down(run) -> None:
    plan = run(cli.create, parse("create new fast"), with_nodes(HEALTHY, "node3", error="No response"))
    assert protection(stored(plan, "new")) == "snapshots versions bin"


@pytest.mark.parametrize(
    "arguments",
    ["files --snapshots", "files --purpose=homes --previous-versions", "fast --directory=projects/a --snapshots"],
)
def test_impossible_protection_is_refused_if_it_is_named(run, arguments: str) -> None:
    with pytest.raises(InvalidInput, match=r"GlusterFS|already has such a schedule"):
        run(cli.create, parse(f"create new {arguments}"))


def created(run, options: str = "", **changes: str) -> ShareState:
    parameters = stored(run(cli.create, parse(f"create projects fast {options}"), without_projects()), "projects")
    return with_share(HEALTHY, replace(PROJECTS, parameters=parameters | changes))


def without_projects() -> ShareState:
    return replace(HEALTHY, shares=tuple(share for share in HEALTHY.shares if share.name != "projects"))


@pytest.mark.parametrize("options", ["", "--no-protection", "--no-protection --recycle-bin"])
def test_repeated_creation_is_in_effect(run, options: str) -> None:
    state = created(run, options, **{ALARM_PARAMETER: "answered 1"})
    with pytest.raises(AlreadyInEffect):
        run(cli.create, parse(f"create projects fast {options.removeprefix('--no-protection')}"), state)


def test_repeated_creation_with_more_protection_is_another_share(run) -> None:
    with pytest.raises(NameTaken):
        run(cli.create, parse("create projects fast --snapshots"), created(run, "--no-protection"))


@pytest.mark.parametrize(
    ("handler", "line", "succeeds"),
    [
        (cli.edit, "set projects --recycle-bin --recycle-days=30 --previous-versions", True),
        (cli.schedule_snapshots, "snapshot schedule projects hourly", True),
        (cli.edit, "set projects --no-guest", False),
    ],
)
def test_turning_on_a_default_still_succeeds(run, handler, line: str, succeeds: bool) -> None:
    options = parse(line)
    with pytest.raises(AlreadyInEffect) as error:
        run(handler, options, created(run))
    assert is_already_ensured(options, error.value) == succeeds


def test_default_schedule_of_another_share_is_no_conflict(run) -> None:
    state = with_share(created(run), replace(PROJECTS, name="inner", directory="projects/inner"))
    assert run(cli.schedule_snapshots, parse("snapshot schedule inner daily --keep=1"), state).risk is Risk.SAFE


def test_one_plan_protects_all_shares() -> None:
    inner = replace(PROJECTS, name="a-inner", directory="projects/inner")
    plain = replace(PROJECTS, name="plain", directory="plain")
    macs = replace(PROJECTS, name="macs", parameters={**PROJECTS.parameters, "fruit:time machine": "yes"})
    plan = plan_protect_shares(replace(UNPROTECTED, shares=(inner, plain, macs, PROJECTS)), (), "office")
    assert {name: protection(stored(plan, name)) for name in ("projects", "a-inner", "plain")} == {
        "projects": "snapshots versions bin 30",
        "a-inner": "versions bin 30",
        "plain": "bin 30",
    }
    assert not any("macs" in step.title for step in plan.steps)
    assert all(plan.steps.count(step) == 1 for step in plan.steps)
    assert "These shares get no snapshots: plain" in [each.title for each in plan.consequences]


def test_existing_schedules_and_bins_stay(run) -> None:
    assert stored(plan_protect_shares(HEALTHY, ["projects"], "office"), "projects")[SCHEDULES] == "daily,7,0,02:00"
    plan = plan_protect_shares(created(run, "--no-protection --recycle-bin"), ["projects"], "office")
    assert protection(stored(plan, "projects")) == "snapshots versions bin"
    with pytest.raises(AlreadyInEffect):
        plan_protect_shares(created(run), ["projects"], "office")


def test_share_on_an_unmounted_volume_is_left_out_unless_it_is_named() -> None:
    assert any("projects: " in each.text for each in plan_protect_shares(MOVING, (), "office").consequences)
    with pytest.raises(InvalidInput, match="not mounted"):
        plan_protect_shares(MOVING, ["projects"], "office")


def test_pruning_the_snapshots_of_an_earlier_schedule_needs_confirmation() -> None:
    snapshots = tuple(SubvolumeSnapshot(f"auto-weekly_202601{day}-020000", day) for day in range(10, 20))
    report = replace(holder_report(), subvolumes=(Subvolume("projects", snapshots),))
    plan = plan_protect_shares(with_reports(report, share=PROJECTS), ["projects"], "office")
    assert (plan.risk, plan.consequences[0].title) == (Risk.DESTRUCTIVE, "Deletes the oldest 2 snapshots")


@pytest.mark.parametrize(("state", "count"), [(UNPROTECTED, 1), (HEALTHY, 0)])
def test_upgrade_points_to_the_plan(state: ShareState, count: int, monkeypatch) -> None:
    monkeypatch.setattr("nasclustergui.subsystems.share.corrections.read_pool_facts", lambda _node, _job: None)
    notes = (each for each in read_corrections(state, None, MagicMock(), None) if isinstance(each, Consequence))
    assert sum("share protect" in note.text for note in notes) == count


def test_alarm_is_not_moved_or_recovered_but_schedules_are() -> None:
    alarmed = replace(SCHEDULED, parameters={**SCHEDULED.parameters, ALARM_PARAMETER: "{}"})
    moved = convert_share(alarmed, GlusterShareVolume("files"), "/srv/gluster/files")
    back = convert_share(moved, FailoverShareVolume("fast"), PATH)
    (recovered,) = _parse_shares({"projects": alarmed.parameters}, {}, "")
    for share in (moved, back, recovered):
        assert ALARM_PARAMETER not in share.parameters
        assert share.parameters[SCHEDULES] == SCHEDULED.parameters[SCHEDULES]
