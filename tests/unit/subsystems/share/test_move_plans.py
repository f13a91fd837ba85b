"""The plans and problems of a share's move. `lab/failover_move` runs them."""

from dataclasses import replace

import pytest

from nasclustergui.cluster.file_server.restore.read import former_share_locations
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.core.recipe import with_steps_of_chained_plans
from nasclustergui.subsystems.backup.coverage import JobCoverage, moved_sources
from nasclustergui.subsystems.backup.model import BackupSource
from nasclustergui.subsystems.share.model.move import MoveRecord, MoveStage, move_record
from nasclustergui.subsystems.share.model.share_spec import ShareSpec
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.move.copy_plans import plan_cancel_move, plan_delete_copy
from nasclustergui.subsystems.share.move.health import move_problems
from nasclustergui.subsystems.share.move.plans import plan_move_share
from nasclustergui.subsystems.share.move.read import MoveFacts
from nasclustergui.subsystems.share.nfs.config import parse_config
from nasclustergui.subsystems.share.smb.plans import plan_create_share
from tests.plans.share_import import CHECKED, facts_after
from tests.support import backup_jobs, nfs
from tests.support.failover_states import ADDRESS, HEALTHY
from tests.support.share_moves import EXPORT, FACTS, NEW, TROUBLES, at_stage, with_exports


def move(state: ShareState, volume: str = "fast", facts: MoveFacts = FACTS, **options: object) -> Plan:
    return with_steps_of_chained_plans(plan_move_share(state, facts, "sales", volume, "lab", **options))


def stored_stages(plan: Plan) -> list[str]:
    words = (word for step in plan.steps for word in step.command.argv)
    return [word.partition(" = ")[2] for word in words if word.startswith("nascluster:move = ")]


def titles(plan: Plan) -> list[str]:
    return [step.title for step in plan.steps]


def test_move_goes_through_its_stages_on_the_holder() -> None:
    plan = move(HEALTHY)
    assert stored_stages(plan) == ["copying", "closed", "switched", "done"]
    assert {step.node for step in plan.steps if step.background_task} == {"node2"}
    notes = [consequence.title for consequence in plan.consequences]
    assert f"Afterwards, clients reach the share at {ADDRESS}" in notes
    assert "Older snapshots stay on volume files" in notes


def test_moved_share_can_be_restored_from_its_former_volume() -> None:
    switch = next(step for step in move(HEALTHY).steps if step.title == "Open the share on volume fast")
    assert "nascluster:former = files/sales" in switch.command.argv
    sales = HEALTHY.require_share("sales")
    moved = replace(sales, volume="fast", parameters={"nascluster:former": "files/sales"})
    (former,) = former_share_locations(replace(HEALTHY, shares=(moved, replace(moved, directory="other"), sales)))
    assert (former.volume, former.directory, former.moved_to) == ("files", "sales", "fast")


def test_copy_only_never_closes_the_share() -> None:
    assert stored_stages(move(HEALTHY, copy_only=True)) == ["copying"]


def test_export_is_missing_only_around_the_last_pass() -> None:
    state = with_exports(HEALTHY, EXPORT)
    plan = move(state)
    changes = [index for index, title in enumerate(titles(plan)) if title == "Update the exports"]
    assert changes[0] < titles(plan).index("Disconnect the clients, and copy the last changes") < changes[-1]
    assert b"reports" not in plan.steps[changes[0]].file_change.new
    assert parse_config("node3", plan.steps[changes[-1]].file_change.new.decode()).exports[0].volume == "fast"
    assert b"sales/reports" in plan.steps[changes[-1]].file_change.new


def test_size_limit_is_set_before_the_files_are_copied() -> None:
    sales = HEALTHY.require_share("sales")
    limited = replace(sales, parameters={**sales.parameters, "nascluster:sizelimit": str(2**30)})
    plan = move(replace(HEALTHY, shares=(limited,)))
    before_copying = titles(plan)[: titles(plan).index("Copy the files")]
    assert any(title.startswith("Limit /srv/failover/fast/sales to 1") for title in before_copying)


def test_only_a_new_copy_must_be_empty() -> None:
    assert "Check that fast/sales is empty" in titles(move(HEALTHY))
    assert not any("empty" in title for title in titles(move(at_stage(MoveStage.DONE), "files")))


def test_closed_share_opens_before_its_move_continues() -> None:
    first = next(step for step in move(at_stage(MoveStage.CLOSED)).steps if step.file_change)
    assert b"available = no" in first.file_change.old
    assert b"available" not in first.file_change.new


def test_switched_share_is_never_copied_again() -> None:
    state = at_stage(MoveStage.SWITCHED)
    plan = move(state)
    assert stored_stages(plan) == ["done"]
    assert not any(step.background_task for step in plan.steps)
    for refused in (lambda: move(state, "files"), lambda: plan_delete_copy(state, "sales", "lab")):
        with pytest.raises(InvalidInput, match="not finished"):
            refused()
    with pytest.raises(AlreadyInEffect):
        plan_cancel_move(state, "sales", "lab")


@pytest.mark.parametrize(
    ("state", "volume", "options", "message"),
    [
        (HEALTHY, "fast", {"directory": "projects/sales"}, "use the files in fast/projects/sales: projects"),
        (HEALTHY, "fast", {"directory": "/"}, "Enter a path"),
        (HEALTHY, "fast", {"directory": ".snaps"}, "cannot be shared"),
        (HEALTHY, "lost", {}, "no started volume"),
        (HEALTHY, "fast", {"facts": MoveFacts(facts_after(CHECKED))}, "import"),
        (with_exports(HEALTHY, replace(EXPORT, directory="")), "fast", {}, "files/sales: /reports"),
        (with_exports(HEALTHY, EXPORT, replace(EXPORT, name="more", id=2)), "fast", {}, "files/sales: /more"),
        (at_stage(MoveStage.DONE), "files", {"directory": "other"}, "still has a copy"),
        (at_stage(MoveStage.DELETING), "files", {}, "still has a copy"),
    ],
)
def test_move_is_refused(state: ShareState, volume: str, options: dict, message: str) -> None:
    with pytest.raises(InvalidInput, match=message):
        move(state, volume, **options)


def test_no_share_is_created_on_a_copy() -> None:
    with pytest.raises(InvalidInput, match="still has a copy in files/sales"):
        plan_create_share(at_stage(MoveStage.DONE), ShareSpec("all", "files"), "lab")


def test_cancelling_opens_the_share_although_its_export_cannot_return() -> None:
    state = at_stage(MoveStage.CLOSED, EXPORT)
    assert move_record(state.require_share("sales")) == MoveRecord(MoveStage.CLOSED, NEW, EXPORT)
    assert "Update the exports" in titles(plan_cancel_move(state, "sales", "lab"))
    plan = plan_cancel_move(nfs.with_servers(state, "node3", error="No response"), "sales", "lab")
    assert b"nascluster:moveexport" in plan.steps[0].file_change.new
    assert "Export reports stays missing for now" in [consequence.title for consequence in plan.consequences]


def test_deleting_the_copy_needs_confirmation() -> None:
    assert plan_delete_copy(at_stage(MoveStage.DONE), "sales", "lab").risk is Risk.DESTRUCTIVE


@pytest.mark.parametrize("title", TROUBLES)
def test_each_stage_is_in_the_status(title: str) -> None:
    assert [problem.title for problem in move_problems(TROUBLES[title])] == [title]


@pytest.mark.parametrize(
    ("before", "after"),
    [
        (["data/team"], ["fast/team"]),
        (["data/team/plans", "data/teams"], ["fast/team/plans", "data/teams"]),
        (["data"], ["data", "fast/team"]),
        (["data/team", "fast"], ["fast"]),
        (["archive"], ["archive"]),
    ],
)
def test_backup_sources_follow(before: list[str], after: list[str]) -> None:
    job = replace(backup_jobs.JOB, sources=tuple(BackupSource(*location.split("/", 1)) for location in before))
    moved = moved_sources(job, BackupSource("data", "team"), BackupSource("fast", "team"))
    assert [source.location for source in moved] == after


def test_only_jobs_that_cover_the_share_are_changed() -> None:
    coverage = JobCoverage(backup_jobs.state(), {"nightly": backup_jobs.credentials()})
    assert coverage.move_plans("other/team", "archive/team", "team", "lab") == []
    (plan,) = coverage.move_plans("data/team", "archive/team", "team", "lab")
    assert [note.title for note in plan.consequences] == ["Backup job nightly follows to archive/team"]
