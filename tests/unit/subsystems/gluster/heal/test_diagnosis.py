"""Self-heal: the backlog history, the roles of the bricks, and every cause that the diagnosis can report."""

import math
from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickFault
from nasclustergui.subsystems.gluster.heal.diagnosis import diagnose_heal, is_converging
from nasclustergui.subsystems.gluster.heal.findings import HealAction, HealCause, HealFinding
from nasclustergui.subsystems.gluster.heal.history import HealHistory, VolumeHealHistory
from nasclustergui.subsystems.gluster.heal.model import (
    BrickHealFacts,
    EntryState,
    HealDaemonError,
    HealDaemonFacts,
    HealEntry,
    HealEntryList,
    HealProbeResult,
    HealRole,
    heal_roles,
)
from nasclustergui.subsystems.gluster.heal.plans import plan_enable_self_heal
from nasclustergui.subsystems.gluster.model import (
    DiskFault,
    GlusterState,
    Peer,
    PeerState,
    Volume,
    VolumeStatus,
    VolumeType,
)
from nasclustergui.subsystems.gluster.pool import gluster_change_command
from tests.support.heal_states import GIB, volume

RECORDED = Path(__file__).parents[4] / "recorded" / "gluster"
NOW = 1_795_437_000.0


def answer(stdout: str, status: int = 0, stderr: str = "") -> GlusterResponse:
    return GlusterResponse(
        Command(("gluster", "--mode=script", "volume", "heal", "data", "info")), Result(status, stdout, stderr)
    )


def plain(name: str) -> GlusterResponse:
    """Return the recorded plain-text output, which is between the lines "--- stdout" and "--- stderr"."""
    text = (RECORDED / f"{name}.plain").read_text(errors="surrogateescape")
    head, _mark, rest = text.partition("--- stdout\n")
    return answer(rest.partition("--- stderr\n")[0], int(head.split()[1]))


def with_brick(base: Volume, n: int, **values: object) -> Volume:
    """Return the volume with changed values for brick `n`, counting from 1."""
    bricks = [replace(b, **values) if i == n else b for i, b in enumerate(base.bricks, 1)]  # type: ignore[arg-type]
    return replace(base, bricks=tuple(bricks))


def state(one: Volume, away: tuple[int, ...] = (), at: float = NOW, **more: object) -> GlusterState:
    peers = tuple(
        Peer(
            f"id-{n}",
            (f"node{n}",),
            f"node{n}",
            n not in away,
            PeerState.DISCONNECTED if n in away else PeerState.CONNECTED,
        )
        for n in (1, 2, 3)
    )
    return GlusterState((one,), peers, queried_node="node1", read_at=at, status_read_at=at, **more)  # type: ignore[arg-type]


def history_after(base: Volume, *pending: int, every: float = 5.0) -> VolumeHealHistory:
    """Return the history after these backlog readings, the last of which is at NOW."""
    history = HealHistory()
    for n, count in enumerate(pending):
        at = NOW - (len(pending) - 1 - n) * every
        history.record(state(with_brick(base, 1, heal_pending=count), at=at))
    return history.for_volume(base)


def findings_for(base: Volume, **more: object) -> tuple[HealFinding, ...]:
    values: dict[str, object] = {"now": NOW}
    given = values | more
    pool = given.pop("state", None) or state(base)
    history = given.pop("history", None) or history_after(base, base.heal_pending or 0)
    return diagnose_heal(base, pool, history, **given)  # type: ignore[arg-type]


def top_finding(found: tuple[HealFinding, ...]) -> tuple[HealCause, Severity, str]:
    return found[0].cause, found[0].severity, found[0].title


# ---- History


def test_history_keeps_series_per_brick_with_gaps() -> None:
    history = HealHistory()
    one = volume(5, 0, 5)
    history.record(state(one, at=NOW))
    history.record(state(one, at=NOW))  # the brick status is not newer, so nothing is added
    history.record(state(with_brick(one, 2, heal_pending=None, online=False), at=NOW + 2))
    unread = replace(state(one, at=NOW + 2), read_at=NOW + 9, status_error="Locked.")
    history.record(unread)
    history.record(replace(unread, read_at=NOW + 11))
    mine = history.for_volume(one).backlog_by_brick
    assert list(mine["node1:/b/data"].values[:2]) == [5, 5]
    assert math.isnan(mine["node1:/b/data"].last_value)
    assert len(mine["node1:/b/data"]) == 3  # repeated failures add only one gap
    assert [math.isnan(v) for v in mine["node2:/b/data"].values] == [False, True]


def test_peak_and_rate_follow_backlog_and_reset_with_it() -> None:
    one = volume(900, 0, 900)
    history = history_after(one, 900, 800, 700, 600)
    assert (history.peak, history.points[-1][1]) == (900, 900)  # bricks 2 and 3 are unchanged
    falling = HealHistory()
    for n, count in enumerate((900, 800, 700, 600)):
        falling.record(state(volume(count, 0, count), at=NOW + 5 * n))
    found = falling.for_volume(one)
    assert found.peak == 900
    assert found.estimate.rate == pytest.approx(20.0)
    assert found.seconds_stalled(NOW + 15) == 0
    falling.record(state(volume(0, 0, 0), at=NOW + 20))
    assert (found.peak, found.estimate.rate, found.seconds_stalled(NOW + 999)) == (0, None, 0)


def test_history_drops_deleted_and_distributed_volumes() -> None:
    history = HealHistory()
    one = volume(1, 1, 1)
    history.record(state(one))
    history.record(state(replace(one, uuid="other"), at=NOW + 1))
    assert not history.for_volume(one).backlog_by_brick
    spread = volume(type=VolumeType.DISTRIBUTE, replica=1, uuid="spread")
    history.record(state(spread, at=NOW + 2))
    assert not history.for_volume(spread).backlog_by_brick


# ---- Brick roles


def test_bricks_listing_entries_are_sources() -> None:
    found = heal_roles(volume(312, 0, 312))
    assert [role.role for role in found] == [HealRole.SOURCE, HealRole.BEHIND, HealRole.SOURCE]
    assert found[1].missing_entries == 312
    assert [role.role for role in heal_roles(volume())] == [HealRole.IN_SYNC] * 3
    assert [role.role for role in heal_roles(volume(None, None, None))] == [HealRole.UNKNOWN] * 3


def test_afr_attributes_identify_outdated_bricks() -> None:
    names = [b.name for b in volume().bricks]
    facts: Mapping[str, BrickHealFacts] = {
        names[0]: BrickHealFacts(blames={names[1]: 3}),
        names[1]: BrickHealFacts(blames={names[0]: 2}),
    }
    found = heal_roles(volume(3, 2, 0), facts)
    assert [role.role for role in found] == [HealRole.SOURCE_AND_BEHIND, HealRole.SOURCE_AND_BEHIND, HealRole.BEHIND]
    assert found[1].blamed_by == (names[0],)


# ---- Diagnosis


def test_healthy_volume() -> None:
    found = findings_for(volume())
    assert top_finding(found) == (HealCause.HEALTHY, Severity.OK, "No pending heals")
    assert is_converging(found) is True


def test_progressing_heal_has_rate_and_remaining_time() -> None:
    history = HealHistory()
    for n, count in enumerate((900, 800, 700, 600)):
        history.record(state(volume(count, 0, count), at=NOW - 15 + 5 * n))
    found = findings_for(volume(600, 0, 600), history=history.for_volume(volume()))
    assert top_finding(found) == (HealCause.HEALING, Severity.BUSY, "600 entries pending heal")
    assert "1,200 entries per minute, about 33 s" in found[0].text.replace("\u00a0", " ")
    assert is_converging(found) is True


def test_offline_brick() -> None:
    found = findings_for(with_brick(volume(9, None, 9), 2, online=False))
    assert top_finding(found) == (HealCause.BRICK_DOWN, Severity.WARN, "Brick node2:/b/data is offline")
    assert found[0].offered_actions == (HealAction.START_BRICKS,)
    assert len(found) == 1
    assert is_converging(found) is False


def test_disconnected_peer() -> None:
    one = with_brick(volume(9, None, 9), 2, online=False)
    found = findings_for(one, state=state(one, away=(2,)))
    assert top_finding(found) == (
        HealCause.PEER_DISCONNECTED,
        Severity.WARN,
        "node2 is disconnected and its brick is offline",
    )
    assert found[0].offered_actions == ()


def test_set_without_quorum() -> None:
    one = with_brick(with_brick(volume(9, None, None), 2, online=False), 3, online=False)
    found = findings_for(one)
    assert top_finding(found) == (HealCause.NO_QUORUM, Severity.CRITICAL, "Set 1 has too few bricks online: 1 of 3")


def probe_of(n: int, **values: object) -> HealProbeResult:
    """Return a probe with these facts for one brick."""
    return HealProbeResult(NOW, {f"node{n}:/b/data": BrickHealFacts(**values)}, {})  # type: ignore[arg-type]


def test_missing_or_empty_brick_directory() -> None:
    down = with_brick(volume(9, None, 9), 2, online=False)
    found = findings_for(down, probe=probe_of(2, directory_exists=False, has_heal_index=False))
    assert top_finding(found)[::2] == (HealCause.DIRECTORY_MISSING, "The directory of brick node2:/b/data is missing")
    assert HealAction.START_BRICKS not in {
        offer for finding in found for offer in finding.offered_actions
    }  # a start would report success without effect
    found = findings_for(
        volume(9, None, 9), probe=probe_of(2, directory_exists=True, has_volume_id=False, has_heal_index=False)
    )
    assert "does not belong to this volume" in found[0].title
    assert "will notice within a minute" in found[0].text
    found = findings_for(
        volume(9, None, 9), probe=probe_of(2, directory_exists=True, has_volume_id=True, has_heal_index=False)
    )
    assert found[0].title == "Brick node2:/b/data has lost its heal index"


def test_full_disk() -> None:
    full = with_brick(volume(9, 0, 9), 2, free=48 * 1024)
    assert top_finding(findings_for(full)) == (
        HealCause.DISK_FULL,
        Severity.CRITICAL,
        "The disk of brick node2:/b/data is full",
    )
    room = findings_for(
        full, probe=probe_of(2, directory_exists=True, has_volume_id=True, has_heal_index=True, free=GIB)
    )
    assert HealCause.DISK_FULL not in {finding.cause for finding in room}  # the probe is more recent
    down = findings_for(with_brick(full, 2, online=False))
    assert [finding.cause for finding in down] == [HealCause.DISK_FULL]
    assert "GlusterFS shut the brick down" in down[0].text
    assert top_finding(findings_for(with_brick(volume(9, 0, 9), 2, inodes_free=0)))[0] is HealCause.DISK_FULL
    # btrfs has no inode count
    assert top_finding(findings_for(with_brick(volume(), 2, inodes=0, inodes_free=0)))[0] is HealCause.HEALTHY


def test_brick_on_failed_disk_is_not_to_be_started() -> None:
    fault = DiskFault(BrickFault.DISK_ERRORS, "The disk returns errors.")
    found = findings_for(with_brick(volume(9, 0, 9), 2, online=False, disk_fault=fault))
    assert top_finding(found)[0] is HealCause.DISK_ERROR
    assert not any(HealAction.START_BRICKS in finding.offered_actions for finding in found)


def test_failing_disk() -> None:
    said_so = HealDaemonFacts(True, errors=(HealDaemonError("node2:/b/data", "Input/output error", NOW - 60, 4),))
    found = findings_for(volume(9, 0, 9), probe=HealProbeResult(NOW, {}, {"node1": said_so}))
    assert top_finding(found) == (HealCause.DISK_ERROR, Severity.CRITICAL, "The disk of brick node2:/b/data is failing")


@pytest.mark.parametrize("value", ["off", "disable", "no", "0", "False"])
def test_disabled_daemon(value: str) -> None:
    found = findings_for(volume(9, 0, 9, options={"cluster.self-heal-daemon": value}, shd_online={}))
    assert top_finding(found) == (HealCause.DAEMON_DISABLED, Severity.WARN, "The self-heal daemon is disabled for data")
    assert found[0].offered_actions == (HealAction.ENABLE_SELF_HEAL,)
    assert len(found) == 1


def test_dispersed_volumes_have_their_own_daemon_option() -> None:
    disperse: dict[str, object] = {"type": VolumeType.DISPERSE, "replica": 1, "disperse": 3, "redundancy": 1}
    off = {"cluster.disperse-self-heal-daemon": "disable"}
    assert top_finding(findings_for(volume(9, 0, 9, options=off, **disperse)))[0] is HealCause.DAEMON_DISABLED
    other = {"cluster.self-heal-daemon": "off"}
    assert top_finding(findings_for(volume(9, 0, 9, options=other, **disperse)))[0] is HealCause.HEALING


def test_daemon_not_running() -> None:
    one = volume(9, 0, 9, shd_online={"node1": False, "node2": True, "node3": True})
    found = findings_for(one)
    assert [finding.cause for finding in found] == [HealCause.DAEMON_DOWN, HealCause.HEALING]
    assert found[0].title == "The self-heal daemon is not running on node1"
    assert found[0].offered_actions == (HealAction.START_BRICKS,)
    gone = HealProbeResult(NOW, {}, {"node2": HealDaemonFacts(running=False)})
    assert top_finding(findings_for(volume(9, 0, 9), probe=gone))[0] is HealCause.HEALING  # it may just be restarting
    assert top_finding(findings_for(volume(9, 0, 9), probe=gone, previous_probe=gone))[0] is HealCause.DAEMON_DOWN
    back = HealProbeResult(NOW, {}, {"node1": HealDaemonFacts(running=True)})
    assert top_finding(findings_for(one, probe=back))[0] is HealCause.HEALING
    away = with_brick(one, 1, online=False)
    assert HealCause.DAEMON_DOWN not in {f.cause for f in findings_for(away, state=state(away, away=(1,)))}


def test_suspended_daemon() -> None:
    halted = HealProbeResult(NOW, {}, {"node3": HealDaemonFacts(running=True, suspended=True)})
    assert top_finding(findings_for(volume(9, 0, 9), probe=halted))[::2] == (
        HealCause.DAEMON_SUSPENDED,
        "The self-heal daemon on node3 is suspended",
    )


def test_daemon_not_connected_to_brick() -> None:
    missed = frozenset({"node2:/b/data"})
    blocked = HealProbeResult(NOW, {}, {"node1": HealDaemonFacts(running=True, disconnected_bricks=missed)})
    # it may just be connecting
    assert top_finding(findings_for(volume(9, 0, 9), probe=blocked))[0] is HealCause.HEALING
    found = findings_for(volume(9, 0, 9), probe=blocked, previous_probe=blocked)
    assert top_finding(found)[::2] == (
        HealCause.NO_NETWORK,
        "The self-heal daemon on node1 has no connection to brick node2:/b/data",
    )
    assert "port 49002" in found[0].advice[0].replace("49,002", "49002")
    unknown = HealProbeResult(NOW, {}, {"node1": HealDaemonFacts(running=True)})
    assert top_finding(findings_for(volume(9, 0, 9), probe=unknown, previous_probe=unknown))[0] is HealCause.HEALING


def test_hung_glusterd_makes_status_stale() -> None:
    one = volume(9, 0, 9)
    hung = state(one, status_error="glusterd on node3 does not answer.", blocking_nodes=("node3",))
    found = findings_for(one, state=hung)
    assert top_finding(found) == (HealCause.GLUSTERD_HANGS, Severity.WARN, "GlusterFS is waiting for node3")


def test_unreadable_status_is_unknown() -> None:
    one = volume(9, 0, 9)
    found = findings_for(one, state=state(one, status_error="Another operation holds the lock."))
    assert top_finding(found)[:2] == (HealCause.UNKNOWN, Severity.UNKNOWN)
    assert is_converging(found) is None
    partly = findings_for(with_brick(volume(), 3, heal_pending=None))
    assert partly[0].title == "No pending heals on the bricks that could be read"


def test_remaining_entries_are_in_split_brain() -> None:
    one = with_brick(volume(2, 2, 0), 1, split_brain_count=2)
    found = findings_for(one)
    assert top_finding(found) == (HealCause.SPLIT_BRAIN, Severity.CRITICAL, "2 entries are in split-brain")
    assert "No other heals are pending." in found[0].text
    assert found[0].offered_actions == (HealAction.SPLIT_BRAIN,)
    partly = findings_for(with_brick(volume(5, 2, 0), 1, split_brain_count=2))
    assert "3 other entries are pending." in partly[0].text


def test_backlog_waiting_for_next_crawl() -> None:
    history = HealHistory()
    for at in (NOW - 90, NOW - 45, NOW):
        history.record(state(volume(9, 0, 9), at=at))
    found = findings_for(volume(9, 0, 9), history=history.for_volume(volume()))
    assert top_finding(found) == (HealCause.WAITING_FOR_CRAWL, Severity.INFO, "Waiting for the next self-heal crawl")
    assert found[0].offered_actions == (HealAction.HEAL,)
    assert "every 10 min" in found[0].text.replace("\u00a0", " ")
    often = volume(9, 0, 9, options={"cluster.heal-timeout": "60"})
    found = findings_for(often, history=history.for_volume(volume()))
    assert top_finding(found)[:2] == (HealCause.STALLED, Severity.WARN)
    assert found[0].offered_actions == (HealAction.LIST_ENTRIES,)


def test_backlog_growing_with_all_bricks_online() -> None:
    history = HealHistory()
    for n in range(10):
        history.record(state(volume(100 + 20 * n, 0, 100), at=NOW - 45 + 5 * n))
    found = findings_for(volume(280, 0, 100), history=history.for_volume(volume()))
    assert top_finding(found)[:2] == (HealCause.GROWING, Severity.WARN)
    assert "120 entries were added in 30 s" in found[0].text.replace("\u00a0", " ")


def test_locked_entries() -> None:
    history = HealHistory()
    for at in (NOW - 60, NOW):
        history.record(state(volume(1, 0, 1), at=at))
    entry = HealEntry("/vm.img", 1, ("node1:/b/data",), EntryState.HEALING)
    found = findings_for(
        volume(1, 0, 1), history=history.for_volume(volume()), entries=HealEntryList(NOW, 1.0, (entry,), {})
    )
    assert top_finding(found)[::2] == (HealCause.LOCKED, "1 entry is locked")


def test_distributed_and_stopped_volumes() -> None:
    spread = volume(type=VolumeType.DISTRIBUTE, replica=1)
    assert top_finding(findings_for(spread))[1:] == (Severity.INFO, "data has nothing to heal")
    stopped = volume(status=VolumeStatus.STOPPED)
    assert top_finding(findings_for(stopped))[0] is HealCause.NOT_STARTED


def test_most_severe_finding_comes_first() -> None:
    one = with_brick(with_brick(volume(9, None, 9), 2, online=False), 3, free=0)
    found = findings_for(replace(one, options={"cluster.self-heal-daemon": "off"}))
    assert [finding.cause for finding in found] == [
        HealCause.DISK_FULL,
        HealCause.BRICK_DOWN,
        HealCause.DAEMON_DISABLED,
    ]


# ---- Enabling self-heal


def test_enabling_self_heal_can_be_undone() -> None:
    one = volume(options={"cluster.self-heal-daemon": "off"})
    plan = plan_enable_self_heal(one, state(one), "lab")
    step = plan.steps[0]
    assert str(step.command).endswith("volume heal data enable")
    assert step.undo_command == gluster_change_command("volume", "heal", "data", "disable")
    assert (step.export_success_marker, step.precondition, step.driver_args["id"]) == (
        "successful",
        "volume_started same_volume",
        one.uuid,
    )
    assert "from “off” to “enable”" in plan.consequences[1].title


def test_enabling_is_refused_if_enabled_or_not_applicable() -> None:
    for one in (volume(), volume(type=VolumeType.DISTRIBUTE, replica=1), volume(status=VolumeStatus.STOPPED)):
        with pytest.raises(InvalidInput):
            plan_enable_self_heal(one, state(one), "lab")
