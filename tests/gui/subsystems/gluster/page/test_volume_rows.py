"""The rows, labels, progress bars and actions derived from a pool state."""

from dataclasses import replace

import pytest

from nasclustergui.core.units import NBSP
from nasclustergui.subsystems.gluster.actions import VolumeAction, disabled_reasons
from nasclustergui.subsystems.gluster.heal.history import HealHistory
from nasclustergui.subsystems.gluster.labels import (
    brick_set_badge,
    brick_set_health,
    brick_set_tolerance_text,
    volume_badge,
    volume_type_label,
)
from nasclustergui.subsystems.gluster.model import (
    GlusterState,
    NodeProgress,
    Peer,
    PeerState,
    Task,
    TaskKind,
    TaskState,
    Volume,
    VolumeStatus,
    VolumeType,
)
from nasclustergui.subsystems.gluster.page.progress import VolumeProgress, pending_removal_bar
from nasclustergui.subsystems.gluster.page.volume_rows import LastKnownSpace, RowContext, VolumeRowCache, volume_of_key
from nasclustergui.subsystems.gluster.peers.view.table import peer_rows
from nasclustergui.subsystems.gluster.rebalance.history import TaskHistory
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.ui.tables.cell import Row, cell_text
from tests.support import storage_scenes as scenes
from tests.support.storage_scenes import AT, TIB

VOLUME, TYPE, STATE, WORK, BRICKS, USAGE, USED, FREE, SIZE = range(9)


def rows(state: GlusterState, **context: object) -> dict[str, Row]:
    """Return all rows of the tree by key."""
    found: dict[str, Row] = {}

    def collect(row: Row) -> None:
        found[row.key] = row
        for child in row.children:
            collect(child)

    for row in VolumeRowCache().rows(state, RowContext(peers=state.peers, **context)):  # type: ignore[arg-type]
        collect(row)
    return found


def text_of(row: Row, column: int) -> str:
    return cell_text(row.cells[column])


@pytest.mark.parametrize(
    ("volume", "words"),
    [
        (scenes.data(), "Distributed-replicated 2 × 3"),
        (scenes.media(), "Distributed 4"),
        (scenes.vm_images(), "Replicated 2 + arbiter"),
        (scenes.archive(), "Dispersed 4 + 2"),
        (replace(scenes.data(), bricks=scenes.data().bricks[:3]), "Replicated 3"),
        (replace(scenes.archive(), bricks=scenes.archive().bricks * 2), "Distributed-dispersed 2 × (4 + 2)"),
        (replace(scenes.vm_images(), bricks=scenes.vm_images().bricks * 2), "Distributed-replicated 2 × (2 + arbiter)"),
    ],
)
def test_volume_type_labels(volume: Volume, words: str) -> None:
    assert volume_type_label(volume) == words


def test_rows_of_degraded_volume() -> None:
    found = rows(scenes.pool())
    volume = found["data"]
    assert [text_of(volume, n) for n in range(9)] == [
        "data",
        "Distributed-replicated 2 × 3",
        "Degraded set 2: 2 of 3",
        "",
        "5 of 6 up",
        f"66{NBSP}%",
        f"15.8{NBSP}TiB",
        f"8.2{NBSP}TiB",
        f"24.0{NBSP}TiB",
    ]
    assert volume.initially_expanded
    assert [child.key for child in volume.children] == ["data/0", "data/1"]
    assert text_of(found["data/0"], VOLUME) == "Set 1 tolerates 1 failure"
    assert text_of(found["data/0"], STATE) == "Healthy"
    assert text_of(found["data/1"], VOLUME) == "Set 2 no redundancy left"
    assert text_of(found["data/1"], STATE) == "2 of 3 replicas"
    assert text_of(found["data/1"], WORK) == "1,284 files to heal on node3"
    assert found["data/1"].initially_expanded
    assert not found["data/0"].initially_expanded
    assert text_of(found["data/node1:/bricks/sdd/data"], WORK) == "heal source, 1,284 files"
    assert text_of(found["data/node3:/bricks/sdd/data"], STATE) == "Offline"
    assert volume_of_key("data/node3:/bricks/sdd/data") == "data"


def test_offline_brick_keeps_last_sizes_marked_stale() -> None:
    name = "node3:/bricks/sdd/data"
    found = rows(scenes.pool(), spaces={name: LastKnownSpace(12 * TIB, 4 * TIB, AT)})
    brick = found[f"data/{name}"]
    assert brick.cells[USAGE].stale
    assert brick.cells[USAGE].text == f"67{NBSP}%"
    assert brick.cells[SIZE].stale
    assert text_of(brick, WORK).startswith("last read ")


def test_distributed_volume_has_no_set_rows() -> None:
    found = rows(scenes.pool())
    assert [child.cells[VOLUME].text for child in found["media"].children] == ["node1", "node2", "node4", "node5"]


def test_stale_status_is_always_marked() -> None:
    found = rows(scenes.pool(), stale_label="Seen 03:02:17")
    assert found["archive"].cells[STATE].state == "stale"
    assert text_of(found["archive"], STATE) == "Seen 03:02:17"
    assert text_of(found["data"], STATE) == "Seen 03:02:17"
    assert found["data"].cells[STATE].tip == "Last known status: Degraded"
    for key in ("archive", "data/0", "archive/node1:/bricks/sdf/archive"):
        assert found[key].cells[SIZE].stale, key
        assert found[key].cells[STATE].state == "stale", key
    assert found["scratch"].cells[STATE].state == "stopped", "volume info told that, and it is fresh"


def test_unknown_bricks_are_neither_online_nor_offline() -> None:
    volume = scenes.archive()
    blind = replace(volume, bricks=tuple(replace(b, online=None, size=None, free=None) for b in volume.bricks))
    found = rows(scenes.pool(blind))
    assert text_of(found["archive"], STATE) == "Unknown"
    assert text_of(found["archive"], BRICKS) == "—"
    assert text_of(found["archive"], USAGE) == "—"
    assert {text_of(row, STATE) for row in found.values()} == {"Unknown"}


def test_arbiter_is_marked() -> None:
    assert text_of(rows(scenes.pool())["vm-images/node3:/bricks/sde/vm-images"], STATE) == "Online arbiter"


def test_set_without_quorum_shows_client_effect() -> None:
    volume = scenes.data()
    off = tuple(replace(b, online=False) if b.path == "/bricks/sdd/data" else b for b in volume.bricks)
    state = scenes.pool(replace(volume, bricks=off))
    found = rows(state)
    assert found["data"].cells[STATE].state == "critical"
    assert text_of(found["data"], STATE) == "Partly offline set 2: 0 of 3"
    assert brick_set_tolerance_text(brick_set_health(state.volumes[0], 1, state.peers)) == "files are inaccessible"


def test_inaccessible_volume_is_offline_and_arbiter_is_not_a_replica() -> None:
    off = tuple(replace(brick, online=False) for brick in scenes.media().bricks)
    arbiter = scenes.vm_images()
    bricks = (*arbiter.bricks[:2], replace(arbiter.bricks[2], online=False))
    state = scenes.pool(replace(scenes.media(), bricks=off), replace(arbiter, bricks=bricks))
    found = rows(state)
    assert text_of(found["media"], STATE).startswith("Offline")
    assert text_of(found["vm-images/0"], STATE) == "Arbiter offline"
    (tile,) = GLUSTER.overview_tiles(state, None)
    assert (tile.tooltip_detail, tile.display_state) == ("files inaccessible: media", "critical")


def test_split_brain_outranks_healing() -> None:
    volume = scenes.vm_images()
    split = replace(volume, bricks=(replace(volume.bricks[0], split_brain_count=3), *volume.bricks[1:]))
    told = volume_badge(split, ())
    assert (told.state, told.label, told.detail) == ("critical", "Split-brain", "3 files")


@pytest.mark.parametrize(
    ("state", "word", "shown"),
    [
        (TaskState.RUNNING, "busy", "Rebalancing"),
        (TaskState.FAILED, "warn", "Task failed"),
        (TaskState.STALE, "warn", "Task stalled"),
        (TaskState.COMPLETED, "ok", "Healthy"),
        (TaskState.STOPPED, "ok", "Healthy"),
    ],
)
def test_task_state_determines_volume_badge(state: TaskState, word: str, shown: str) -> None:
    volume = replace(scenes.media(), tasks=(Task(TaskKind.REBALANCE, state, "t"),))
    told = volume_badge(volume, ())
    assert (told.state, told.label) == (word, shown)


def test_status_labels_fit_their_column() -> None:
    for row in rows(scenes.pool()).values():
        assert len(row.cells[STATE].text) <= 16


# ---- Progress


class TrackedProgress(VolumeProgress):
    """A `VolumeProgress` with its own histories."""

    def __init__(self) -> None:
        self._histories = TaskHistory(), HealHistory()
        super().__init__(*self._histories)

    def note(self, state: GlusterState) -> None:
        for history in self._histories:
            history.record(state)


def test_rebalance_shows_measured_percent_and_time() -> None:
    progress = TrackedProgress()
    early = scenes.media(0.30)
    late = scenes.media(0.62)
    progress.note(scenes.pool(early, at=AT - 3000))
    first = progress.progress_value(early)
    assert first is not None
    assert first.text.endswith(" left")  # available immediately, because GlusterFS reports the run time
    progress.note(scenes.pool(late, at=AT))
    bar = progress.progress_value(late)
    assert bar is not None
    assert 0.4 < bar.value < 0.7
    assert bar.text.endswith(" left")
    assert "files per minute" in bar.tip
    done = progress.progress_value(late, late.bricks[0])
    assert done is not None
    assert (done.value, done.text) == (1.0, "done")
    node5 = progress.progress_value(late, late.bricks[3])
    assert node5 is not None
    assert 0 < node5.value < bar.value


def test_progress_never_decreases_and_ends_with_task() -> None:
    progress = TrackedProgress()
    seen = []
    for n, done in enumerate((0.2, 0.6, 0.5, 0.9)):
        volume = scenes.media(done)
        progress.note(scenes.pool(volume, at=AT + 10 * n))
        bar = progress.progress_value(volume)
        assert bar is not None
        seen.append(bar.value)
    assert seen == sorted(seen)
    quiet = replace(scenes.media(), tasks=())
    progress.note(scenes.pool(quiet, at=AT + 100))
    assert progress.progress_value(quiet) is None


def test_same_reading_is_measured_once() -> None:
    progress = TrackedProgress()
    state = scenes.pool(scenes.media(0.5))
    progress.note(state)
    before = progress.progress_value(state.volumes[0])
    progress.note(replace(state, read_at=AT + 5))
    assert progress.progress_value(state.volumes[0]) == before


def test_heal_shows_cleared_fraction_of_backlog() -> None:
    progress = TrackedProgress()
    for n, pending in enumerate((1400, 700, 350)):
        progress.note(scenes.pool(scenes.vm_images(pending), at=AT + 60 * n))
    bar = progress.progress_value(scenes.vm_images(350))
    assert bar is not None
    assert bar.value == pytest.approx(0.75)
    assert bar.text.startswith(f"75{NBSP}%, ")


def test_no_heal_progress_while_brick_is_offline() -> None:
    progress = TrackedProgress()
    progress.note(scenes.pool(scenes.data()))
    assert progress.progress_value(scenes.data()) is None


# ---- Actions


def reasons(volume: Volume, **state: object) -> dict[VolumeAction, str]:
    return dict(disabled_reasons(volume, replace(scenes.pool(), **state)))  # type: ignore[arg-type]


def test_actions_of_healthy_volume() -> None:
    found = reasons(scenes.archive())
    assert found[VolumeAction.START] == "The volume is already started."
    assert (
        found[VolumeAction.STOP]
        == found[VolumeAction.DELETE]
        == found[VolumeAction.HEAL_FULL]
        == found[VolumeAction.ADD_BRICKS]
        == ""
    )
    assert found[VolumeAction.REBALANCE] == "The volume has only one set of bricks, so there is nothing to rebalance."
    assert found[VolumeAction.HEAL] == "No heals are pending."
    assert found[VolumeAction.RESTART_BRICKS] == "All bricks are online."


def test_actions_during_rebalance() -> None:
    found = reasons(scenes.media())
    assert found[VolumeAction.REBALANCE_STOP] == found[VolumeAction.STOP] == ""
    assert found[VolumeAction.REBALANCE] == found[VolumeAction.ADD_BRICKS] == "A rebalance is running on the volume."
    assert found[VolumeAction.HEAL] == "A distributed volume has no replicas to heal from."


def test_actions_of_stopped_volume() -> None:
    found = reasons(scenes.scratch())
    assert found[VolumeAction.START] == found[VolumeAction.DELETE] == found[VolumeAction.ADD_BRICKS] == ""
    assert {found[a] for a in (VolumeAction.STOP, VolumeAction.REBALANCE, VolumeAction.HEAL)} == {
        "The volume is stopped."
    }


def test_disconnected_peer_disables_delete_and_heal() -> None:
    gone = tuple(
        replace(p, state=PeerState.DISCONNECTED, connected=False) if p.node == "node3" else p for p in scenes.peers()
    )
    found = reasons(scenes.data(), peers=gone)
    assert "Disconnected: node3" in found[VolumeAction.DELETE]
    assert found[VolumeAction.HEAL].startswith("Disconnected: node3")
    assert found[VolumeAction.RESTART_BRICKS] == ""


def test_all_actions_are_disabled_when_volumes_are_unreadable() -> None:
    found = disabled_reasons(scenes.data(), scenes.pool(), "The status of the volumes cannot be read at the moment.")
    assert set(found.values()) == {"The status of the volumes cannot be read at the moment."}


# ---- Peers


def test_peer_rows_explain_problems() -> None:
    odd = (
        Peer("u1", ("node1",), "node1", True, PeerState.CONNECTED),
        Peer("u2", ("node2",), "node2", True, PeerState.REJECTED),
        Peer("u3", ("10.0.0.9",), "", False, PeerState.DISCONNECTED),
        Peer("u4", ("node4",), "node4", True, PeerState.JOINING),
    )
    found = {row.key: row for row in peer_rows(replace(scenes.pool(), peers=odd))}
    assert text_of(found["peer/u1"], 0) == "node1 queried for pool status"
    assert found["peer/u2"].cells[4].state == "critical"
    assert "configuration differs" in text_of(found["peer/u2"], 5)
    assert text_of(found["peer/u3"], 0) == "10.0.0.9 not in this cluster's profile"
    assert "Volumes cannot be deleted" in text_of(found["peer/u3"], 5)
    assert found["peer/u4"].cells[4].state == "busy"


def test_peer_rows_count_bricks() -> None:
    found = {row.cells[0].text: row for row in peer_rows(scenes.pool())}
    assert found["node5"].cells[3].text == "4"


def test_never_started_volume_has_own_label() -> None:
    fresh = Volume("new", "id", VolumeType.DISTRIBUTE, VolumeStatus.CREATED, scenes.scratch().bricks)
    assert volume_badge(fresh, ()).label == "Never started"


def test_remaining_file_count_is_shown_only_if_known() -> None:
    """An interrupted removal failed on three files but has not scanned the rest."""
    failed = NodeProgress(
        node="node2",
        host_uuid="u2",
        files=85,
        bytes=1,
        lookups=503,
        failures=3,
        skipped=0,
        state=TaskState.FAILED,
        run_time_seconds=3.0,
    )
    removal = Task(TaskKind.REMOVE_BRICK, TaskState.FAILED, node_progress=(failed,))
    assert pending_removal_bar(removal).text == "failed"
    assert pending_removal_bar(replace(removal, state=TaskState.COMPLETED)).text == "3 files remaining"


def test_unreadable_heal_index_is_not_healthy() -> None:
    first, *others = scenes.data().bricks[:3]
    volume = replace(scenes.data(), bricks=(replace(first, heal_pending=None), *others))
    assert volume_badge(volume, ()).label == "Unknown"
    assert brick_set_badge(volume, brick_set_health(volume, 0, ())).label == "Unknown"
    assert volume_badge(replace(volume, type=VolumeType.DISTRIBUTE, replica=1), ()).label == "Healthy"
