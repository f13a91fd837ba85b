"""The rebalance tables: progress per node, and the files that were not migrated, read from the logs on request."""

import itertools
from collections.abc import Mapping
from typing import NamedTuple

from nasclustergui.core.i18n import _, ngettext, pgettext
from nasclustergui.core.units import DASH, format_count, format_decimal
from nasclustergui.subsystems.gluster.estimate import ProgressEstimate
from nasclustergui.subsystems.gluster.model import GlusterState, NodeProgress, TaskKind, TaskState, Volume
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.on_demand_list import ListSpec, OnDemandList
from nasclustergui.subsystems.gluster.page.progress import node_progress_value
from nasclustergui.subsystems.gluster.page.volume_rows import ProgressValue
from nasclustergui.subsystems.gluster.rebalance.findings import node_name
from nasclustergui.subsystems.gluster.rebalance.meter import node_key
from nasclustergui.subsystems.gluster.rebalance.model import NotMovedFile, NotMovedList, NotMovedStatus
from nasclustergui.subsystems.gluster.rebalance.read import MAX_FILES_PER_NODE, read_not_moved
from nasclustergui.ui.tables.cell import EMPTY_CELL, Cell, CellKind, Row
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind, build_rows
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.theme.status_badge import StatusBadge


class NodeProgressRow(NamedTuple):
    """The data of one row in the node table. `counts` is None if the node's counters are meaningless."""

    key: str
    name: str
    badge: StatusBadge
    counts: NodeProgress | None = None
    bar: ProgressValue | None = None
    rate: float | None = None
    seconds: float | None = None
    tooltip: str = ""


def node_columns() -> tuple[Column[NodeProgressRow], ...]:
    def progress_cell(line: NodeProgressRow) -> Cell:
        bar = line.bar
        return EMPTY_CELL if bar is None else Cell(bar.text, CellKind.PROGRESS, bar_fraction=bar.value, tip=bar.tip)

    def failures(line: NodeProgressRow) -> int | None:
        return None if line.counts is None else line.counts.failures

    def failures_cell(line: NodeProgressRow) -> Cell | int | None:
        n = failures(line)
        return Cell(format_count(n), CellKind.NUMBER, color_role="critical") if n else n

    return (
        Column(_("Node"), lambda node: node.name, ColumnKind.NAME, width=STRETCH, icon="server"),
        Column(_("Status"), lambda node: node.badge, ColumnKind.STATE, width=116, tip=lambda node: node.tooltip),
        Column(_("Progress"), progress_cell, width=220, sort_by=lambda node: node.bar and node.bar.value),
        Column(_("Migrated"), lambda node: node.counts and node.counts.files, ColumnKind.COUNT, width=84),
        Column(_("Size"), lambda node: node.counts and node.counts.bytes, ColumnKind.SIZE, hide_below_width=900),
        Column(_("Scanned"), lambda node: node.counts and node.counts.lookups, ColumnKind.COUNT, hide_below_width=980),
        Column(pgettext("files", "Failed"), failures_cell, ColumnKind.COUNT, width=76, sort_by=failures),
        Column(_("Skipped"), lambda node: node.counts and node.counts.skipped, ColumnKind.COUNT, width=84),
        Column(
            title=_("Files/s"),
            value=lambda node: format_rate(node.rate) if node.rate else None,
            kind=ColumnKind.NUMBER,
            width=76,
            hide_below_width=1060,
            sort_by=lambda node: node.rate,
        ),
        Column(_("Run time"), lambda node: node.seconds, ColumnKind.DURATION, width=100),
    )


def format_rate(rate: float | None) -> str:
    """Format a rate in files per second, with one decimal place below 10."""
    return format_decimal(rate, 0 if rate >= 10 else 1) if rate else DASH


def node_rows(
    volume: Volume,
    state: GlusterState,
    nodes: tuple[NodeProgress, ...],
    kind: TaskKind,
    estimates: Mapping[str, ProgressEstimate],
    stale: bool,
    *,
    task_is_running: bool,
) -> list[Row]:
    """Return a row per node, with nodes that reported nothing last. `estimates` is keyed by `node_key`.

    Unless the task is running, the counters are those that each node saved at the end.
    """
    items = []
    for node in sorted(nodes, key=lambda node: node_name(node, state)):
        node_running = node.state is TaskState.RUNNING
        estimate = estimates.get(node_key(node), ProgressEstimate())
        has_counters = kind is not TaskKind.FIX_LAYOUT and (task_is_running or not node_running)
        bar = node_progress_value(node, estimate) if has_counters and task_is_running else None
        rate = estimate.rate if node_running else None
        seconds = node.run_time_seconds if task_is_running or has_counters else None
        counts = node if has_counters else None
        name = node_name(node, state)
        items.append(
            NodeProgressRow(
                key=node_key(node),
                name=name,
                badge=state_badge(node.state),
                counts=counts,
                bar=bar,
                rate=rate,
                seconds=seconds,
            )
        )
    reported = {key for node in nodes for key in (node.host_uuid, node.node) if key}
    no_data_tip = _("No data: the node or its glusterd is offline.")
    for brick in volume.bricks:
        key = brick.host_uuid or brick.host
        if nodes and not reported & {key, brick.host, brick.node}:
            reported |= {key, brick.host}
            badge = StatusBadge("unknown", _("Not responding"))
            items.append(NodeProgressRow(key, brick.node_or_host, badge, tooltip=no_data_tip))
    return build_rows(node_columns(), items, lambda node: node.key, stale)


def state_badge(state: TaskState) -> StatusBadge:
    return {
        TaskState.RUNNING: StatusBadge("busy", _("Migrating")),
        TaskState.COMPLETED: StatusBadge("ok", _("Done")),
        TaskState.FAILED: StatusBadge("warn", _("Failed")),
        TaskState.STOPPED: StatusBadge("stopped", _("Stopped")),
        TaskState.STALE: StatusBadge("warn", pgettext("task state", "Stale")),
    }.get(state, StatusBadge("unknown", _("Waiting")))


def file_columns() -> tuple[Column[NotMovedFile], ...]:
    badges = {
        NotMovedStatus.FAILED: (DisplayState.WARNING, _("Failed")),
        NotMovedStatus.SKIPPED: (DisplayState.INFO, _("Skipped")),
    }
    return (
        Column(_("Path in volume"), lambda file: file.path, ColumnKind.NAME, width=STRETCH, icon="file-text"),
        Column(_("Result"), lambda file: badges[file.status], ColumnKind.STATE, width=130),
        Column(_("Reason"), lambda file: reason_text(file.reason), width=380, tip=lambda file: file.reason),
        Column(_("Node"), lambda file: file.node, width=100),
        Column(
            _("Time (UTC)"), lambda file: Cell(file.time, color_role="text_muted"), width=150, hide_below_width=1000
        ),
    )


def file_rows(listed: NotMovedList, _volume: Volume) -> list[Row]:
    """Return a row per file. The same file may appear more than once."""
    number = itertools.count()
    return build_rows(file_columns(), listed.files, lambda file: f"{next(number)}/{file.node}")


def reason_text(reason: str) -> str:
    if "hardlink" in reason:
        return _("the file has hard links")
    if "lower disk space" in reason or reason == "space constraints":
        return _("the destination would become fuller than the source")
    if "File has locks" in reason:
        return _("a client holds a lock on it")
    return reason or _("no reason in the log")


def files_view(context: StorageContext) -> OnDemandList[NotMovedList]:
    listing = ListSpec(
        name=_("Files that were not migrated"),
        columns=file_columns(),
        build_rows=file_rows,
        load_button=("file-text", _("Show affected files")),
        refresh_text=_("Refresh"),
        read=read_not_moved,
        loading_text=_("Reading the logs of all nodes…"),
        format_summary=_summary_text,
        format_empty_message=_empty_text,
    )
    return OnDemandList(context, listing, sort_by_severity=False)


def _empty_text(listed: NotMovedList | None, _volume: Volume | None) -> tuple[str, str]:
    text = _("The nodes' logs of the last run show which files failed or were skipped, and why.")
    if listed is None:
        return _("No data yet"), text
    return _("The logs list no failed or skipped files"), f"{text} {_unread_logs_text(listed)}".strip()


def _summary_text(listed: NotMovedList, volume: Volume) -> str:
    n = len(listed.files)
    parts = [ngettext("{n} file", "{n} files", n).format(n=format_count(n))]
    if listed.truncated_nodes:
        text = _("only the first {n} on {nodes}; see /var/log/glusterfs/{volume}-rebalance.log for more")
        parts.append(text.format(n=MAX_FILES_PER_NODE, nodes=", ".join(listed.truncated_nodes), volume=volume.name))
    return " · ".join(filter(None, (*parts, _unread_logs_text(listed))))


def _unread_logs_text(listed: NotMovedList) -> str:
    return (
        _("The logs of {nodes} could not be read.").format(nodes=", ".join(listed.node_errors))
        if listed.node_errors
        else ""
    )
