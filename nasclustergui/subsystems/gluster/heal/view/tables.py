"""The heal tables: bricks, pending entries and the daemons' recent crawls."""

from collections.abc import Mapping
from dataclasses import replace
from typing import NamedTuple

from PySide6.QtGui import QGuiApplication
from PySide6.QtWidgets import QMenu

from nasclustergui.core.clock import wall_time
from nasclustergui.core.i18n import _, ngettext, pgettext
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count, format_duration, short_time
from nasclustergui.subsystems.gluster.brick_badge import brick_badge
from nasclustergui.subsystems.gluster.heal.model import (
    BrickRole,
    CrawlStatistics,
    EntryKind,
    EntryState,
    HealDaemonFacts,
    HealEntry,
    HealEntryList,
    HealProbeResult,
    HealRole,
    heal_roles,
)
from nasclustergui.subsystems.gluster.heal.read import read_crawl_statistics, read_entries
from nasclustergui.subsystems.gluster.heal.text import entry_kind_label, entry_state_label, role_label
from nasclustergui.subsystems.gluster.labels import brick_set_type_label
from nasclustergui.subsystems.gluster.model import Brick, Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.on_demand_list import ListSpec, OnDemandList
from nasclustergui.subsystems.gluster.self_heal import is_heal_daemon_disabled
from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind, build_rows
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.theme.status_badge import StatusBadge
from nasclustergui.ui.widgets.parts import state_column_width

ICONS = {EntryKind.DIRECTORY: "folder", EntryKind.LINK: "link", EntryKind.UNKNOWN: "circle-question-mark"}
Crawls = tuple[CrawlStatistics, ...]


class BrickHealRow(NamedTuple):
    role: BrickRole
    brick: Brick
    state: StatusBadge
    daemon: StatusBadge
    free: int | None


def role_labels() -> Mapping[HealRole, tuple[str, str, str]]:
    """Return the theme state, label and explanation of each heal role."""
    source = _("This brick has the newer replicas and lists what the other bricks are missing.")
    both = _(
        "This brick has some newer replicas and is missing others, because the bricks were offline at different times."
    )
    styles = {
        HealRole.IN_SYNC: (DisplayState.OK, _("Its set has no pending heals.")),
        HealRole.SOURCE: (DisplayState.OK, source),
        HealRole.BEHIND: (DisplayState.WARNING, _("Other bricks of its set list entries that it is missing.")),
        HealRole.SOURCE_AND_BEHIND: (DisplayState.WARNING, both),
        HealRole.UNKNOWN: (DisplayState.UNKNOWN, _("No brick of its set reported its pending heals.")),
    }
    return {role: (state, role_label(role), explanation) for role, (state, explanation) in styles.items()}


def brick_columns() -> tuple[Column[BrickHealRow], ...]:
    labels = role_labels()
    unknown = _("Unknown: the brick reported nothing.")
    not_checked = _("The split-brain check only runs when the heal backlog stops shrinking.")

    def role(line: BrickHealRow) -> tuple[str, str, str]:
        behind = line.role.role in (HealRole.BEHIND, HealRole.SOURCE_AND_BEHIND) and line.role.missing_entries
        state, label, _explanation = labels[line.role.role]
        detail = _("about {n} missing").format(n=format_count(line.role.missing_entries)) if behind else ""
        return state, label, detail

    def role_tooltip(line: BrickHealRow) -> str:
        _state, _label, explanation = labels[line.role.role]
        return explanation

    def pending_tooltip(line: BrickHealRow) -> str:
        return unknown if line.brick.heal_pending is None else ""

    def split_brain_tooltip(line: BrickHealRow) -> str:
        return not_checked if line.brick.split_brain_count is None else ""

    return (
        Column(
            _("Brick"),
            lambda line: (line.brick.node_or_host, line.brick.path),
            ColumnKind.NAME,
            width=STRETCH,
            icon="hard-drive",
        ),
        Column(_("Status"), lambda line: line.state, ColumnKind.STATE, width=state_column_width([_("Not responding")])),
        Column(_("Heal role"), role, ColumnKind.STATE, width=196, tip=role_tooltip),
        Column(_("Entries"), lambda line: line.brick.heal_pending, ColumnKind.COUNT, width=84, tip=pending_tooltip),
        Column(
            title=_("In split-brain"),
            value=lambda line: line.brick.split_brain_count,
            kind=ColumnKind.COUNT,
            width=104,
            hide_below_width=1000,
            tip=split_brain_tooltip,
        ),
        Column(_("Self-heal daemon"), lambda line: line.daemon, ColumnKind.STATE, width=132),
        Column(_("Free"), lambda line: line.free, ColumnKind.SIZE, hide_below_width=820),
    )


def brick_rows(volume: Volume, stale_label: str, probe: HealProbeResult | None) -> list[Row]:
    """Return a row per brick, grouped by set if there are several. `stale_label` marks outdated values."""
    brick_facts, nodes = (probe.facts_by_brick, probe.daemon_facts_by_node) if probe else ({}, {})
    lost = {name for name, facts in brick_facts.items() if facts.has_heal_index is False}
    # its count predates the loss of the index
    bricks = (replace(brick, heal_pending=None) if brick.name in lost else brick for brick in volume.bricks)
    started = volume.status is VolumeStatus.STARTED
    volume = replace(volume, bricks=tuple(bricks))
    items = []
    for role in heal_roles(volume, brick_facts):
        brick = role.brick
        facts = brick_facts.get(role.brick.name)
        free = brick.free if facts is None or facts.free is None else facts.free
        daemon = daemon_badge(volume, brick, nodes.get(brick.node))
        items.append(BrickHealRow(role=role, brick=brick, state=brick_badge(brick, started), daemon=daemon, free=free))
    table_rows = build_rows(brick_columns(), items, lambda line: line.brick.name, bool(stale_label))
    if len(volume.brick_sets) < 2:
        return table_rows
    grouped = []
    for number, brick_set in enumerate(volume.brick_sets, 1):
        title = _("Set {number}").format(number=number)
        cells = (
            Cell(title, CellKind.NAME, icon="layers", secondary_text=brick_set_type_label(volume), bold=True),
            *[Cell()] * 6,
        )
        set_rows = table_rows[: len(brick_set)]
        table_rows = table_rows[len(brick_set) :]
        grouped.append(Row(f"set/{number}", cells, tuple(set_rows), initially_expanded=True))
    return grouped


def daemon_badge(volume: Volume, brick: Brick, facts: HealDaemonFacts | None) -> StatusBadge:
    if volume.status is not VolumeStatus.STARTED:
        return StatusBadge("stopped", _("Stopped"))
    if is_heal_daemon_disabled(volume):
        return StatusBadge("stopped", _("Disabled"))
    if facts is not None and facts.suspended:
        return StatusBadge("warn", _("Suspended"))
    known = facts.running if facts is not None else None
    is_running = volume.shd_online.get(brick.node_or_host) if known is None else known
    if is_running is None:
        return StatusBadge("unknown", _("Unknown"))
    return StatusBadge("ok", _("Running")) if is_running else StatusBadge("warn", _("Not running"))


def entry_columns(names: Mapping[str, str]) -> tuple[Column[HealEntry], ...]:
    """Return the columns of the pending entries. `names` maps brick names to their display names."""
    locked = _("Possibly undergoing heal: its heal lock is held.")
    split = _("Its replicas differ, and GlusterFS cannot determine which is correct.")
    states = {
        EntryState.PENDING: (DisplayState.WAITING, _("A self-heal daemon will process this entry in turn.")),
        EntryState.HEALING: (DisplayState.BUSY, locked),
        EntryState.SPLIT_BRAIN: (DisplayState.CRITICAL, split),
        EntryState.UNKNOWN: (DisplayState.UNKNOWN, _("The list could only be read in a format without entry states.")),
    }

    def status(entry: HealEntry) -> tuple[str, str]:
        state, _explanation = states[entry.state]
        return state, entry_state_label(entry.state)

    def status_tooltip(entry: HealEntry) -> str:
        _state, explanation = states[entry.state]
        return explanation

    def name(entry: HealEntry) -> tuple[str, str]:
        note = _("resolved from its GFID") if entry.resolved_from_gfid else ""
        return entry.name, note if entry.path_known else _("path unknown")

    return (
        Column(
            _("Path in volume"),
            name,
            ColumnKind.NAME,
            width=STRETCH,
            icon=lambda entry: ICONS.get(entry.kind, "file-text"),
        ),
        Column(_("Type"), lambda entry: None if entry.kind is EntryKind.UNKNOWN else entry_kind_label(entry.kind)),
        Column(_("Status"), status, ColumnKind.STATE, width=116, tip=status_tooltip),
        Column(_("Listed by"), lambda entry: ", ".join(names.get(name, name) for name in entry.bricks), width=230),
        Column(
            title=_("Set"), value=lambda entry: entry.set_number, kind=ColumnKind.COUNT, width=52, hide_below_width=900
        ),
        Column(_("Size"), lambda entry: entry.size, ColumnKind.SIZE, hide_below_width=820),
    )


def entry_rows(listed: HealEntryList, volume: Volume) -> list[Row]:
    """Return a row per pending entry."""
    short = {brick.name: brick.node_or_host for brick in volume.bricks}
    nodes = list(short.values())
    names = {name: node if nodes.count(node) == 1 else name for name, node in short.items()}
    return build_rows(entry_columns(names), listed.entries, lambda entry: f"{entry.set_number}:{printable(entry.name)}")


def crawl_columns() -> tuple[Column[CrawlStatistics], ...]:
    """Return the columns of the crawl table. The times are as reported by the nodes."""
    kinds = {"INDEX": _("Index heal"), "FULL": _("Full heal")}

    def marked(n: int, role: str) -> Cell | int:
        return Cell(format_count(n), CellKind.NUMBER, color_role=role) if n else n

    return (
        Column(_("Brick"), lambda crawl: crawl.brick, ColumnKind.NAME, width=STRETCH, icon="hard-drive"),
        Column(
            _("Crawl type"), lambda crawl: kinds.get(crawl.kind, crawl.kind) or None, width=170, hide_below_width=860
        ),
        Column(_("Start time"), lambda crawl: crawl.started or None, width=196),
        Column(_("End time"), lambda crawl: crawl.ended or _("running"), width=196, hide_below_width=1040),
        Column(_("Healed"), lambda crawl: crawl.healed, ColumnKind.COUNT, width=78),
        Column(
            _("Split-brain"),
            lambda crawl: marked(crawl.split_brain, "critical"),
            ColumnKind.COUNT,
            width=90,
            sort_by=lambda crawl: crawl.split_brain,
        ),
        Column(
            pgettext("files", "Failed"),
            lambda crawl: marked(crawl.failed, "warn"),
            ColumnKind.COUNT,
            width=78,
            sort_by=lambda crawl: crawl.failed,
        ),
    )


def crawl_rows(crawls: tuple[CrawlStatistics, ...], volume: Volume) -> list[Row]:
    """Return a row per crawl, by brick and newest first."""
    order = {brick.name: n for n, brick in enumerate(volume.bricks)}
    numbers = {id(crawl): n for n, crawl in enumerate(crawls)}
    newest = sorted(crawls, key=lambda crawl: (order.get(crawl.brick, len(order)), -numbers[id(crawl)]))
    return build_rows(
        crawl_columns(), newest, lambda crawl: f"{crawl.brick}/{crawl.kind}/{crawl.started}/{numbers[id(crawl)]}"
    )


def entries_view(context: StorageContext) -> OnDemandList[HealEntryList]:
    slow_note = _(
        "With a few thousand entries, this takes a minute or more and adds load to the bricks. Clients keep working."
    )
    listing = ListSpec(
        name=_("Files and directories pending heal"),
        columns=entry_columns({}),
        build_rows=entry_rows,
        load_button=("list-checks", _("List pending entries")),
        refresh_text=_("Refresh list"),
        read=read_entries,
        loading_text=_("GlusterFS is examining each entry…"),
        slow_loading_text=slow_note,
        format_summary=_entries_summary,
        format_empty_message=_empty_entries_text,
    )
    view = OnDemandList(context, listing, multi_select=True)

    def menu(row: Row) -> QMenu:
        context_menu = QMenu(view.tree)
        copy = QGuiApplication.clipboard().setText
        context_menu.addAction(theme.icon("copy"), _("Copy rows"), lambda: copy(view.tree.selection_as_text()))
        if isinstance(row.data, HealEntry) and row.data.gfid:
            gfid = row.data.gfid
            context_menu.addAction(theme.icon("copy"), _("Copy GFID"), lambda: copy(gfid))
        return context_menu

    view.tree.set_context_menu_factory(menu)
    return view


def _empty_entries_text(listed: HealEntryList | None, volume: Volume | None) -> tuple[str, str]:
    if listed is not None:
        listed_at = _("Listed at {time}.").format(time=short_time(listed.read_at))
        unreported = _unreported_bricks_text(listed)
        title = _("No brick lists any entries") if not unreported else _("The bricks that responded list no entries")
        return title, f"{listed_at} {unreported}".strip()
    pending = volume.heal_pending if volume is not None else None
    if pending == 0:
        title = _("No pending heals")
    elif pending is None:
        title = _("List not loaded yet")
    else:
        title = ngettext("{n} pending entry, list not loaded yet", "{n} pending entries, list not loaded yet", pending)
    return title.format(n=format_count(pending)), _(
        "GlusterFS examines every entry on every brick. A thousand entries take a few seconds, or a minute "
        "or more during a heal."
    )


def _entries_summary(listed: HealEntryList, _volume: Volume) -> str:
    """Return the summary line, e.g. "1,003 entries · 2 in split-brain · listed at 12:03:11 in 4.2 s"."""
    n = len(listed.entries)
    split = sum(entry.state is EntryState.SPLIT_BRAIN for entry in listed.entries)
    parts = (
        ngettext("{n} entry", "{n} entries", n).format(n=format_count(n)),
        _("{n} in split-brain").format(n=format_count(split)) if split else "",
        _("listed at {time} in {seconds}").format(
            time=short_time(listed.read_at), seconds=format_duration(listed.read_duration_seconds)
        ),
        _unreported_bricks_text(listed),
    )
    return " · ".join(filter(None, parts))


def _unreported_bricks_text(listed: HealEntryList) -> str:
    """Name the bricks that reported nothing, with the reason if there is one."""
    unreported = [name for name, n in listed.counts_by_brick.items() if n is None]
    if not unreported:
        return ""
    reason = listed.brick_errors.get(unreported[0], "")
    text = _("No information from {bricks} ({reason})") if reason else _("No information from {bricks}")
    return text.format(bricks=", ".join(unreported), reason=reason)


def crawls_view(context: StorageContext) -> OnDemandList[Crawls]:
    def summary(_crawls: Crawls, _volume: Volume) -> str:
        return _("Updated {time}. The times below are as reported by the nodes.").format(time=short_time(wall_time()))

    listing = ListSpec(
        name=_("Recent crawls of the self-heal daemons"),
        columns=crawl_columns(),
        build_rows=crawl_rows,
        load_button=("history", _("Show recent crawls")),
        refresh_text=_("Refresh"),
        read=read_crawl_statistics,
        loading_text=_("Querying the self-heal daemons…"),
        format_summary=summary,
        format_empty_message=_empty_crawls_text,
    )
    return OnDemandList(context, listing, sort_by_severity=False)


def _empty_crawls_text(crawls: Crawls | None, volume: Volume | None) -> tuple[str, str]:
    if crawls is not None:
        return _("No crawls yet"), _("The daemons only keep the crawls since their last start.")
    if volume is not None and volume.type is VolumeType.DISPERSE:
        return _("No crawl statistics"), _("GlusterFS does not record crawl statistics for dispersed volumes.")
    text = _(
        "Shows what each daemon has healed or failed to heal since it started. Reading this takes the volume's lock."
    )
    return _("No data yet"), text
