"""Geo-replication: parsing recorded output, distinguishing "no sessions" from a failure, and plans."""

from dataclasses import replace

import pytest

from nasclustergui.core.errors import CommandFailed, InvalidInput
from nasclustergui.core.plan import Risk
from nasclustergui.core.plan_json import from_json
from nasclustergui.subsystems.gluster.geo_replication import plans, read
from nasclustergui.subsystems.gluster.geo_replication.model import (
    GeoPrerequisites,
    GeoSession,
    GeoWorker,
    SecondaryVolume,
    WorkerStatus,
    parse_target,
)
from nasclustergui.subsystems.gluster.geo_replication.read import GsyncdNotInstalled
from tests.recorded.fake_gluster import answer, make_response
from tests.recorded.plan_text import to_json
from tests.recorded.pools import state, volume

TARGET = SecondaryVolume("node4", "gs")
PREREQUISITES = (
    GeoPrerequisites("node1", True, True, False, "Permission denied"),
    GeoPrerequisites("node2", True, True, True),
)


def session(*statuses: WorkerStatus) -> GeoSession:
    return GeoSession(
        "data", TARGET, tuple(GeoWorker(f"node{i}", "/b", status) for i, status in enumerate(statuses, 1))
    )


RUNNING = session(WorkerStatus.ACTIVE, WorkerStatus.PASSIVE)
STOPPED = session(WorkerStatus.STOPPED, WorkerStatus.STOPPED)


def subcommands(plan: object) -> list[str]:
    assert from_json(to_json(plan)) == plan  # type: ignore[arg-type]
    return [" ".join(step.command.argv[1:]).split("data node4::gs ")[-1] for step in plan.steps]  # type: ignore[attr-defined]


@pytest.mark.parametrize("name", ["georep-status-all", "georep-status-detail", "georep-status-started"])
def test_status_is_parsed(name: str) -> None:
    (found,) = read.parse_sessions(answer(name)) or ()
    assert (found.volume, found.target) == ("gm", TARGET)
    assert [worker.status for worker in found.workers] == [WorkerStatus.ACTIVE, WorkerStatus.PASSIVE]
    active, passive = found.workers
    assert (active.crawl, active.last_synced, active.failures) == ("Changelog Crawl", "2026-11-23 06:19:35", 0)
    assert (passive.crawl, passive.last_synced, passive.failures) == ("", "", None)
    assert found.last_synced == "2026-11-23 06:19:35"
    assert found.started
    assert not found.paused


def test_releases_up_to_9_use_master_and_slave() -> None:
    current = answer("georep-status-detail")
    words = {"primary": "master", "secondary": "slave", "PRIMARY": "MASTER", "SECONDARY": "SLAVE"}
    xml_text = current.result.stdout
    for new, old in words.items():
        xml_text = xml_text.replace(new, old)
    assert "<master_node>" in xml_text
    legacy = replace(current, result=replace(current.result, stdout=xml_text))
    assert read.parse_sessions(legacy) == read.parse_sessions(current)
    line = "gluster --mode=script volume geo-replication data status"
    assert not read.parse_no_sessions(make_response(line, "MASTER NODE    MASTER VOL\n----\nnode1          data\n"))


def test_no_sessions_is_confirmed_by_plain_text() -> None:
    assert read.parse_sessions(answer("georep-status-none")) is None
    line = "gluster --mode=script volume geo-replication data status"
    text = "No active geo-replication sessions for data\ngeo-replication command failed\n"
    assert read.parse_no_sessions(make_response(line, text, 1))
    # The XML command also fails while another client holds the lock. The plain text then lists the sessions.
    assert not read.parse_no_sessions(make_response(line, "PRIMARY NODE    PRIMARY VOL\n----\nnode1           data\n"))
    with pytest.raises(CommandFailed):
        read.parse_no_sessions(make_response(line, "geo-replication command failed\n", 1, "Commit failed on node2"))


def test_missing_gsyncd_raises_not_installed() -> None:
    with pytest.raises(GsyncdNotInstalled, match="not installed"):
        read.parse_sessions(answer("georep-create-not-installed"))


def test_config_is_parsed() -> None:
    found = read.parse_config(answer("georep-config"))
    assert found["change_interval"] == "5"
    assert found["allow_network"] == ""


@pytest.mark.parametrize("text", ["node4", "node4:gs", "::gs", "node4::", "a b::c", "-x@node4::gs", "-node4::gs"])
def test_invalid_secondaries_are_rejected(text: str) -> None:
    with pytest.raises(InvalidInput):
        parse_target(text)


def test_secondaries_are_parsed_and_formatted() -> None:
    assert parse_target("ssh://node4::gs") == parse_target("root@node4::gs") == TARGET
    assert str(TARGET) == "node4::gs"
    assert str(parse_target("geo@node4::gs")) == "geo@node4::gs"


def test_create_uses_the_node_that_can_log_in() -> None:
    plan = plans.plan_create(volume(), TARGET, PREREQUISITES, (), state(volume()), "lab")
    assert {step.node for step in plan.steps} == {"node2"}
    assert subcommands(plan)[1:] == ["create push-pem", "start"]
    assert plan.rollback_on_failure
    assert str(plan.steps[1].undo_command).endswith("delete")
    without = (GeoPrerequisites("node1", True, False, True),)
    assert "config sync-method tarssh" in subcommands(
        plans.plan_create(volume(), TARGET, without, (), state(volume()), "lab")
    )
    later = plans.plan_create(volume(), TARGET, PREREQUISITES, (), state(volume()), "lab", start=False)
    assert subcommands(later)[-1] == "create push-pem"


def test_create_is_rejected_without_prerequisites() -> None:
    for ready, sessions, text in (
        (PREREQUISITES[:1], (), "without a password"),
        ((GeoPrerequisites("node1", False, True, True),), (), "not installed"),
        (PREREQUISITES, (RUNNING,), "already"),
    ):
        with pytest.raises(InvalidInput, match=text):
            plans.plan_create(volume(), TARGET, ready, sessions, state(volume()), "lab")


def test_start_stop_pause_resume_delete() -> None:
    pool = state(volume())
    paused = session(WorkerStatus.PAUSED, WorkerStatus.PAUSED)
    assert subcommands(plans.plan_start(STOPPED, pool, "lab")) == ["start"]
    assert subcommands(plans.plan_stop(RUNNING, pool, "lab")) == ["stop"]
    assert plans.plan_stop(RUNNING, pool, "lab").risk is Risk.CAUTION
    assert subcommands(plans.plan_pause(RUNNING, pool, "lab")) == ["pause"]
    assert subcommands(plans.plan_resume(paused, pool, "lab")) == ["resume"]
    delete = plans.plan_delete(RUNNING, pool, "lab")
    assert (subcommands(delete), delete.risk, delete.confirmation_name) == (
        ["stop", "delete"],
        Risk.DESTRUCTIVE,
        "data",
    )
    assert subcommands(plans.plan_delete(STOPPED, pool, "lab", reset_sync_time=True)) == ["delete reset-sync-time"]
    for call in (
        lambda: plans.plan_start(RUNNING, pool, "lab"),
        lambda: plans.plan_stop(STOPPED, pool, "lab"),
        lambda: plans.plan_pause(STOPPED, pool, "lab"),  # gluster would report success
        lambda: plans.plan_pause(paused, pool, "lab"),
        lambda: plans.plan_resume(RUNNING, pool, "lab"),
        lambda: plans.plan_config(RUNNING, "log_level", "INFO", "INFO", pool, "lab"),
        lambda: plans.plan_config(RUNNING, "--bad", "1", "", pool, "lab"),
    ):
        with pytest.raises(InvalidInput):
            call()
    without_undo = plans.plan_config(RUNNING, "log_level", "DEBUG", "", pool, "lab")
    assert without_undo.cancel_effect_text == "Even if you cancel, the option may already have been set."
    assert subcommands(plans.plan_config(RUNNING, "log_level", "DEBUG", "INFO", pool, "lab")) == [
        "config log_level DEBUG"
    ]
