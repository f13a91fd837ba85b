"""A job's settings, and the plans that apply them."""

import json
from dataclasses import replace

import pytest

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, ServiceDown
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.core.plan_json import plan_data
from nasclustergui.core.undo import undo_plan
from nasclustergui.subsystem.rebuild import NodeIdentity, RebuildTarget
from nasclustergui.subsystems.backup.commands import RUNNER, job_file, note_file
from nasclustergui.subsystems.backup.lifecycle import join_steps, leave_steps
from nasclustergui.subsystems.backup.model import BackupSource, JobNode, JobReport, Retention, RunSchedule
from nasclustergui.subsystems.backup.plans import jobs, runs
from nasclustergui.subsystems.backup.rebuild import rebuild_steps
from nasclustergui.subsystems.backup.schedule import with_rule
from nasclustergui.subsystems.backup.targets import parse_target, target_address
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from tests.support.backup_jobs import JOB, NO_JOBS, PROGRESS, credentials, state, with_node

JOB_FILE = job_file(JOB.name)
NOTE_FILE = note_file(JOB.name)
SOLE_JOB = replace(JOB, nodes=JOB.nodes[:1])
REPLACEMENT = RebuildTarget(
    former=NodeIdentity("node1", ()),
    machine=NodeIdentity("node3", ()),
    survivors=(NodeIdentity("node2", ()),),
    member_ids={GLUSTER.id: "uuid3"},
)


def runner_calls(plan: Plan) -> list[tuple[str, str]]:
    return [(step.node, step.command.argv[1]) for step in plan.steps if step.command.argv[0] == RUNNER]


def written(plan, path=JOB_FILE):
    return {step.node: json.loads(step.command.stdin) for step in plan.steps if step.command.argv[-1] == path}


def with_notes(base, job, *nodes):
    for node in nodes:
        base = with_node(base, node, noted_jobs=(job,))
    return base


def replacement_steps(base, stored):
    return rebuild_steps(replace(base, nodes=base.nodes[1:]), REPLACEMENT, {JOB.name: stored})


def edit(base=None, entered=None, **changes) -> Plan:
    return jobs.plan_edit_job(base or state(), replace(JOB, **changes), credentials(), entered or {}, "lab")


@pytest.mark.parametrize(
    "address",
    ["disk:0A1B-2C3D/nas/a", "sftp://me@[fd00::1]:22/srv/r", "s3:https://s3.test:9000/b/a", "rest:http://vault.test/"],
)
def test_target_addresses_round_trip(address):
    assert target_address(parse_target(address, user="key")) == address


@pytest.mark.parametrize(
    "address",
    ["", "/mnt", "disk:ab", "disk:ab/../c", "sftp://h/r", "sftp://u@-h/r", "s3:https://h", "rest:https://u:pw91@h/r"],
)
def test_invalid_targets_are_refused_without_being_repeated(address):
    with pytest.raises(InvalidInput) as raised:
        parse_target(address, user="key")
    assert "pw91" not in raised.value.message_with_hint + raised.value.details


def test_a_schedule_keeps_its_time_zone():
    assert with_rule(RunSchedule(), "sun 5:00", "Europe/Berlin").calendar == "Sun 05:00 Europe/Berlin"
    assert with_rule(JOB.schedule, "hourly", "Europe/Berlin").calendar == "hourly UTC"
    with pytest.raises(InvalidInput):
        with_rule(JOB.schedule, "24:00", "UTC")


def test_every_node_opens_the_new_repository_and_no_secret_is_shown():
    plan = jobs.plan_create_job(NO_JOBS, JOB, credentials("hidden-77e0"), "lab")
    assert runner_calls(plan) == [("node1", "init"), ("node2", "snapshots")]
    shown = [
        json.dumps(plan_data(plan)),
        *(step.command_text + step.command.unmasked_command_line() for step in plan.steps),
    ]
    assert "hidden-77e0" not in "".join(shown)


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"name": "../a"}, "name"),
        ({"sources": ()}, "sources"),
        ({"sources": (BackupSource("typo"),)}, "sources"),
        ({"excludes": ("/*",)}, "exclude"),
        ({"excludes": ("!",)}, "exclude"),
        ({"excludes": ("Privat\\Fotos",)}, "exclude"),
        ({"excludes": ("*.bak; *.iso",)}, "exclude"),
        ({"excludes": ("*.bak *.iso",)}, "exclude"),
        ({"excludes": ("*.{bak,iso}",)}, "exclude"),
        ({"nodes": (JobNode("node9"),)}, "nodes"),
        ({"target": parse_target("disk:ab/c")}, "node"),
        ({"target": parse_target("sftp://u@h/c")}, "ssh_key"),
    ],
)
def test_invalid_settings_name_their_field(changes, field):
    with pytest.raises(InvalidInput) as raised:
        jobs.plan_create_job(NO_JOBS, replace(JOB, **changes), credentials(), "lab")
    assert raised.value.field == field


@pytest.mark.parametrize(
    ("changes", "error"), [({}, AlreadyInEffect), ({"excludes": ("a",)}, NameTaken), ({"name": "b"}, InvalidInput)]
)
def test_a_name_or_target_is_used_once(changes, error):
    with pytest.raises(error):
        jobs.plan_create_job(state(), replace(JOB, created=0, **changes), credentials(), "lab")


def test_attaching_neither_creates_nor_schedules_nor_expires():
    plan = jobs.plan_attach_repository(NO_JOBS, JOB, credentials(), "lab")
    settings = written(plan)["node1"]
    assert {verb for _node, verb in runner_calls(plan)} == {"snapshots"}
    assert not any((settings["sources"], settings["schedule"]["calendar"], *settings["retention"].values()))


def test_an_edit_needs_the_target_only_for_new_nodes_or_credentials():
    assert runner_calls(edit(excludes=("*.tmp",))) == []
    assert runner_calls(edit(nodes=(*JOB.nodes, JobNode("node3")))) == [("node3", "snapshots")]
    assert len(runner_calls(edit(entered=credentials("other-19ab")))) == 2


def test_literal_separators_and_installed_exclusions_are_accepted():
    assert edit(excludes=("a[;]b", "Smith, John", "Copy of *.doc", "\\[old\\]", "!keep.log")).steps
    assert edit(state(replace(JOB, excludes=("a;b",))), excludes=("a;b", "c")).steps


def test_keeping_fewer_backups_needs_caution():
    assert edit(retention=Retention(last=1)).risk is Risk.CAUTION
    assert edit(retention=Retention()).risk is Risk.SAFE


@pytest.mark.parametrize("base", [state(replace(JOB, revision=1)), state(running=PROGRESS)])
def test_a_changed_or_running_job_is_not_edited(base):
    with pytest.raises(InvalidInput):
        edit(base, excludes=("a",))


def test_an_unreachable_node_can_be_dropped_and_the_last_one_is_noted_elsewhere():
    base = with_node(state(), "node2", error="down")
    with pytest.raises(ServiceDown):
        edit(base, excludes=("a",))
    plan = edit(base, nodes=JOB.nodes[:1])
    assert (list(written(plan)), list(written(plan, note_file(JOB.name)))) == (["node1"], ["node3"])


def test_a_run_uses_the_first_node_that_responds():
    plan = runs.plan_run_backup(with_node(state(), "node1", error="down"), JOB.name, "lab")
    assert plan.nodes == ("node2",)
    assert undo_plan(plan) is None


def test_a_leaving_node_gives_up_its_jobs_unless_it_has_the_only_password():
    assert written(leave_steps(state(), "node1"))["node2"]["nodes"] == [{"name": "node2", "uuid": "uuid2"}]
    alone = leave_steps(with_notes(state(SOLE_JOB), SOLE_JOB, "node2", "node3"), "node1")
    assert (alone.steps, len(alone.consequences)) == ((), 1)


def test_a_job_stays_known_as_nodes_come_and_go():
    assert list(written(jobs.plan_create_job(NO_JOBS, JOB, credentials(), "lab"), NOTE_FILE)) == ["node3"]
    assert list(written(join_steps(state(SOLE_JOB), "node3"), NOTE_FILE)) == ["node3"]
    assert list(written(leave_steps(state(SOLE_JOB), "node2"), NOTE_FILE)) == ["node3"]
    assert list(written(leave_steps(with_node(state(), "node2", error="down"), "node1"), NOTE_FILE)) == ["node3"]


def test_a_replacement_takes_the_former_nodes_place():
    part = replacement_steps(state(), credentials())
    copies = written(part)
    assert (list(copies), part.left_out) == (["node3", "node2"], ())
    assert copies["node2"] == copies["node3"]
    assert [node["uuid"] for node in copies["node2"]["nodes"]] == ["uuid3", "uuid2"]


def test_an_interrupted_replacement_updates_the_remaining_nodes():
    complete = state(replace(JOB, nodes=(JobNode("node3", "uuid3"), JOB.nodes[1]), revision=1))
    interrupted = with_node(complete, "node2", reports=(JobReport(JOB.name, JOB),))
    assert list(written(replacement_steps(interrupted, credentials()))) == ["node2"]
    assert replacement_steps(complete, credentials()).steps == ()


def test_the_replacement_of_a_jobs_only_node_asks_for_the_credentials():
    part = replacement_steps(with_notes(NO_JOBS, SOLE_JOB, "node2"), stored={})
    assert (written(part), len(part.left_out)) == ({}, 1)
    assert written(part, NOTE_FILE)["node2"]["nodes"] == [{"name": "node3", "uuid": "uuid3"}]
