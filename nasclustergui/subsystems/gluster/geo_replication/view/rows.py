"""Table rows for geo-replication: one per session, with the workers of its bricks as children."""

from collections.abc import Sequence

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import DASH, format_count
from nasclustergui.subsystems.gluster.geo_replication.model import GeoSession, GeoWorker, WorkerStatus
from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.theme.status_badge import StatusBadge


def geo_tree() -> Tree:
    return Tree(
        [
            (_("Secondary volume / brick"), STRETCH),
            (_("Status"), 150),
            (_("Activity"), 190),
            (_("Last synced"), 160),
            (_("Waiting"), 90),
            (_("Failures"), 90),
        ],
        right_aligned=(4, 5),
        hide_below_width={2: 900, 4: 760},
        accessible_name=_("Geo-replication sessions and their workers"),
    )


def geo_rows(sessions: Sequence[GeoSession], stale: bool = False) -> list[Row]:
    return [_session_row(session, stale) for session in sessions]


def session_badge(session: GeoSession) -> StatusBadge:
    """Return the status badge of a session, based on the most significant status of its workers."""
    statuses = session.statuses
    if WorkerStatus.FAULTY in statuses:
        n = sum(worker.status is WorkerStatus.FAULTY for worker in session.workers)
        return StatusBadge("critical", _("Faulty"), ngettext("{n} brick", "{n} bricks", n).format(n=n))
    if not statuses or WorkerStatus.UNKNOWN in statuses:
        return StatusBadge("unknown", _("Unknown"))
    if WorkerStatus.INITIALIZING in statuses:
        return StatusBadge("busy", _("Starting"))
    if WorkerStatus.ACTIVE in statuses:
        return _active_session_badge(session)
    if statuses == {WorkerStatus.PASSIVE}:
        return StatusBadge("warn", _("No active worker"))
    if statuses <= {WorkerStatus.CREATED}:
        return StatusBadge("stopped", _("Not started"))
    return StatusBadge("stopped", _("Paused") if session.paused else _("Stopped"))


def _active_session_badge(session: GeoSession) -> StatusBadge:
    if session.statuses & {WorkerStatus.STOPPED, WorkerStatus.CREATED, WorkerStatus.PAUSED}:
        return StatusBadge("warn", _("Partly syncing"))
    if any(worker.failures for worker in session.workers):
        return StatusBadge("warn", _("Sync failures"))
    return StatusBadge("ok", _("Syncing"))


def worker_badge(worker: GeoWorker) -> StatusBadge:
    badges = {
        WorkerStatus.ACTIVE: StatusBadge("warn" if worker.failures else "ok", _("Active")),
        WorkerStatus.PASSIVE: StatusBadge("stopped", _("Passive")),
        WorkerStatus.FAULTY: StatusBadge("critical", _("Faulty")),
        WorkerStatus.INITIALIZING: StatusBadge("busy", _("Starting")),
        WorkerStatus.PAUSED: StatusBadge("stopped", _("Paused")),
        WorkerStatus.STOPPED: StatusBadge("stopped", _("Stopped")),
        WorkerStatus.CREATED: StatusBadge("stopped", _("Not started")),
    }
    return badges.get(worker.status) or StatusBadge("unknown", worker.raw_status or _("Unknown"))


def crawl_text(worker: GeoWorker) -> str:
    """Describe the worker's crawl type in plain words."""
    labels = {
        "Changelog Crawl": _("syncing changes"),
        "History Crawl": _("catching up"),
        "Hybrid Crawl": _("comparing all files"),
    }
    return labels.get(worker.crawl, worker.crawl)


def pending_operations(workers: Sequence[GeoWorker]) -> int | None:
    """Return the number of pending operations, or None if no worker reported any counts."""
    counts = [
        n
        for worker in workers
        for n in (worker.pending_entry_ops, worker.pending_data_ops, worker.pending_meta_ops)
        if n is not None
    ]
    return sum(counts) if counts else None


def _session_row(session: GeoSession, stale: bool) -> Row:
    name = Cell(str(session.target), CellKind.NAME, "send", bold=True)
    cells = _cells(
        name, badge=session_badge(session), crawl="", synced=session.last_synced, workers=session.workers, stale=stale
    )
    key = f"{session.target.user}@{session.target}"
    children = []
    for worker in session.workers:
        brick = f"{worker.node}:{worker.brick}"
        crawl = crawl_text(worker) or DASH
        name = Cell(brick, CellKind.NAME, "hard-drive")
        worker_cells = _cells(
            name, badge=worker_badge(worker), crawl=crawl, synced=worker.last_synced, workers=[worker], stale=stale
        )
        children.append(Row(f"w/{key}/{brick}", worker_cells, data=session))
    return Row(f"s/{key}", cells, tuple(children), data=session, initially_expanded=True)


def _cells(
    name: Cell, badge: StatusBadge, crawl: str, synced: str, workers: Sequence[GeoWorker], stale: bool
) -> tuple[Cell, ...]:
    failures = [worker.failures for worker in workers if worker.failures is not None]
    return (
        name,
        Cell(badge.label, CellKind.STATE, secondary_text=badge.detail, state=badge.state, stale=stale),
        Cell(crawl, stale=stale),
        Cell(synced or DASH, stale=stale),
        Cell(format_count(pending_operations(workers)), CellKind.NUMBER, stale=stale),
        Cell(format_count(sum(failures) if failures else None), CellKind.NUMBER, stale=stale),
    )
