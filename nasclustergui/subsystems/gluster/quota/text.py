"""Table columns and status texts for quotas."""

from collections.abc import Callable, Mapping
from typing import NamedTuple

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.sharding import sharded_quota_text, sharded_quota_title
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count, format_size, short_time
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.quota.model import (
    QUOTA_SETTINGS,
    DirectoryQuota,
    LimitStatus,
    QuotaLimit,
    VolumeQuota,
)
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind, build_rows
from nasclustergui.ui.theme.states import DisplayState

METER_COLORS = {LimitStatus.FULL: "critical", LimitStatus.SOFT_EXCEEDED: "warn"}


def status_labels() -> Mapping[LimitStatus, tuple[str, str]]:
    """Return the display state and the label of each status."""
    return {
        LimitStatus.FULL: (DisplayState.CRITICAL, _("Full")),
        LimitStatus.SOFT_EXCEEDED: (DisplayState.WARNING, _("Nearly full")),
        LimitStatus.BELOW: (DisplayState.OK, _("Within limit")),
        LimitStatus.UNKNOWN: (DisplayState.UNKNOWN, _("Not counted yet")),
    }


def status_label(directory: DirectoryQuota) -> tuple[str, str]:
    if directory.is_undercounted and directory.status is LimitStatus.UNKNOWN:
        return DisplayState.UNKNOWN, _("Unknown")
    return status_labels()[directory.status]


def quota_columns() -> tuple[Column[DirectoryQuota], ...]:
    """Return the columns of the quota table in the window."""
    below = LimitStatus.BELOW
    used = _("{used} of {limit} used")
    files = _("{used} of {limit} files and directories")
    return (
        Column(
            _("Directory"),
            lambda directory: directory.path,
            ColumnKind.NAME,
            width=STRETCH,
            icon="folder",
            bold=lambda directory: directory.status is not below,
        ),
        Column(_("Status"), status_label, ColumnKind.STATE),
        Column(
            _("Usage"),
            lambda directory: _usage_meter(directory.size_limit),
            ColumnKind.METER,
            width=146,
            tip=lambda directory: _usage_tooltip(directory.size_limit, used, format_size),
        ),
        Column(
            _("Used"),
            lambda directory: directory.size_limit and directory.size_limit.used,
            ColumnKind.SIZE,
            hide_below_width=700,
        ),
        Column(_("Limit"), lambda directory: directory.size_limit and directory.size_limit.hard, ColumnKind.SIZE),
        Column(
            _("Free"),
            lambda directory: directory.size_limit and directory.size_limit.available,
            ColumnKind.SIZE,
            hide_below_width=800,
        ),
        Column(
            title=_("Soft limit"),
            value=lambda directory: directory.size_limit and directory.size_limit.soft_percent,
            kind=ColumnKind.PERCENT,
            width=86,
            hide_below_width=980,
        ),
        Column(
            title=_("Files"),
            value=lambda directory: _usage_meter(directory.object_limit),
            kind=ColumnKind.METER,
            width=146,
            hide_below_width=900,
            tip=lambda directory: _usage_tooltip(directory.object_limit, files, format_count),
        ),
    )


def quota_rows(quota: VolumeQuota, stale: bool = False) -> list[Row]:
    """Return the rows as a tree, with each directory under its nearest ancestor that has a limit."""
    paths = {limit.path for limit in quota.limits}
    children = group_by_key((_nearest_ancestor(limit.path, paths), limit) for limit in quota.limits)
    top = children.get("", [])
    return build_rows(
        columns=quota_columns(),
        items=top,
        key=lambda directory: directory.path,
        stale=stale,
        children=lambda directory: children.get(directory.path, ()),
    )


def _nearest_ancestor(path: str, paths: set[str]) -> str:
    """Return the nearest ancestor that has a limit, or "" if there is none."""
    while path != "/":
        path = path.rsplit("/", 1)[0] or "/"
        if path in paths:
            return path
    return ""


def _usage_meter(limit: QuotaLimit | None) -> tuple[float, str] | None:
    if limit is None or limit.used_fraction is None:
        return None
    return limit.used_fraction, METER_COLORS.get(limit.status, "accent")


def _usage_tooltip(limit: QuotaLimit | None, template: str, format_amount: Callable[[int | None], str]) -> str:
    if limit is not None and limit.used_fraction is None:
        return _("Gluster has not counted this directory's usage yet. Until it has, the limit is not enforced.")
    return template.format(used=format_amount(limit.used), limit=format_amount(limit.hard)) if limit is not None else ""


def summary_line(quota: VolumeQuota, options: Mapping[str, str]) -> str:
    """Return a summary line with the time of the reading and the quota settings."""
    values = {setting: options.get(option, default) for setting, (option, default) in QUOTA_SETTINGS.items()}
    soft, hard = (f"{n}\u00a0s" if n.isdigit() else n for n in (values["soft-timeout"], values["hard-timeout"]))
    parts = [
        _("as of {time}, not refreshed automatically").format(time=short_time(quota.read_at)),
        _("default soft limit {percent}").format(percent=values["default-soft-limit"]),
        _("usage checked every {soft_timeout}, or every {hard_timeout} above the soft limit").format(
            soft_timeout=soft, hard_timeout=hard
        ),
    ]
    if any(directory.size_limit is not None and directory.size_limit.rounded for directory in quota.limits):
        parts.append(_("numbers are rounded because a path is not UTF-8"))
    text = " · ".join(parts)
    return text[:1].upper() + text[1:]


class QuotaProblem(NamedTuple):
    """A quota problem to show in a banner. `can_start_daemon` is true if a stopped quota daemon can be started."""

    state: str
    title: str
    text: str
    can_start_daemon: bool = False


def worst_problem(quota: VolumeQuota) -> QuotaProblem | None:
    """Return the most severe problem, or None if there is none."""
    without_daemon = sorted(node for node, daemons in quota.daemons.items() if daemons.quotad_running is False)
    full = [limit for limit in quota.limits if limit.status is LimitStatus.FULL]
    counting = sorted(node for node, daemons in quota.daemons.items() if daemons.crawling)
    if full:
        title = ngettext("{n} directory is full", "{n} directories are full", len(full)).format(
            n=format_count(len(full))
        )
        names = ", ".join(printable(limit.path) for limit in full[:5]) + (", …" if len(full) > 5 else "")
        text = _("Writes fail with “disk quota exceeded” in: {paths}")
        return QuotaProblem("critical", title, text.format(paths=names))
    if without_daemon:
        text = _("Bricks on these nodes cannot see the usage on other bricks, so limits may be exceeded.")
        title = _("The quota daemon is not running on {nodes}").format(nodes=", ".join(without_daemon))
        return QuotaProblem("warn", title, text, can_start_daemon=True)
    if counting:
        text = _("Until counting finishes on {nodes}, reported usage is too low and limits are enforced late.")
        return QuotaProblem("busy", _("Files are still being counted"), text.format(nodes=", ".join(counting)))
    return sharding_problem(quota)


def sharding_problem(quota: VolumeQuota) -> QuotaProblem | None:
    if any(limit.is_undercounted for limit in quota.limits):
        return QuotaProblem("warn", sharded_quota_title(), sharded_quota_text())
    return None
