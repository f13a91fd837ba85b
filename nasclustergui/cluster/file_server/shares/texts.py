"""The answers about a share in words, for its page and the command line."""

from collections.abc import Sequence
from dataclasses import replace

from nasclustergui.cluster.file_server.protection.columns import protection_badge, snapshot_text
from nasclustergui.cluster.file_server.protection.model import Protection, ProtectionLevel
from nasclustergui.cluster.file_server.shares.model import (
    MAX_LISTED,
    CrowdedFolder,
    Growth,
    SharePeople,
    ShareSize,
    ShareSpace,
    SizeSource,
)
from nasclustergui.cluster.file_server.shares.space import DAY
from nasclustergui.core.errors import NasError
from nasclustergui.core.forecast import FULL_SOON_SECONDS, Forecast
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.text import printable
from nasclustergui.core.units import exact_time, format_count, format_duration, format_percent, format_size, short_time
from nasclustergui.subsystems.share.changes.texts import change_path_text, incomplete_text, limits_text
from nasclustergui.subsystems.share.config.change_log import has_change_log, logs_to_journal
from nasclustergui.subsystems.share.config.parameters import user_limit
from nasclustergui.subsystems.share.guards import sessions_read_error
from nasclustergui.subsystems.share.home_folders.usage import home_usage_text, homes_in
from nasclustergui.subsystems.share.model.changes import ChangeList
from nasclustergui.subsystems.share.model.imports import ImportStatus, import_status_text
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.sessions.model import file_handles_in
from nasclustergui.subsystems.share.size_limits.usage import NEARLY_FULL_PERCENT
from nasclustergui.subsystems.share.smb.columns import users_text
from nasclustergui.ui.theme.states import DisplayState

Line = tuple[str, str, str]  # A name, its value, and "warn" or ""
_MAX_PATH_LENGTH = 30


def _warn_if(condition: object) -> str:
    return DisplayState.WARNING if condition else ""


def is_nearly_full(fraction: float | None) -> bool:
    return 100 * (fraction or 0.0) >= NEARLY_FULL_PERCENT


def size_text(size: ShareSize) -> str:
    """Return the size without its time."""
    if size.used is None:
        return _("{size}, usage unknown").format(size=format_size(size.limit)) if size.limit else _("Unknown")
    used = format_size(size.used) if size.is_exact else _("about {size}").format(size=format_size(size.used))
    return _("{used} of {size}").format(used=used, size=format_size(size.limit)) if size.limit else used


def dated_size_text(size: ShareSize) -> str:
    if size.source is not SizeSource.SCAN:
        return size_text(size)
    return _("{size}, scanned {time}").format(size=size_text(size), time=short_time(size.measured_at))


def space_lines(space: ShareSpace, *, is_history_read: bool = True) -> list[Line]:
    size = space.size
    volume = space.volume
    used = dated_size_text(size)
    if volume and size.used is None and not size.limit:
        used = _("Unknown until it is scanned")
    lines = [
        (_("Used"), used, _warn_if(is_nearly_full(size.used_fraction))),
        (
            _("Free"),
            _("Unknown") if space.free is None else format_size(space.free),
            _warn_if(space.free == 0),
        ),
    ]
    if volume and volume.used is not None and volume.total:
        fraction = volume.used / volume.total
        text = _("{name}, {percent} full").format(name=volume.name, percent=format_percent(100 * fraction))
        lines.append((_("Volume"), text, _warn_if(is_nearly_full(fraction))))
    return [*lines, *(_growth_lines(space) if is_history_read else [(_("Growth"), _("Loading…"), "")])]


def home_folder_lines(state: ShareState, share: SmbShare) -> list[Line]:
    """Name the limit per user, and the fullest of the home folders."""
    if not (limit := user_limit(share)):
        return []
    lines = [(_("Limit per user"), format_size(limit), "")]
    homes = homes_in(state, share)
    if homes is None:
        return [*lines, (_("Fullest"), _("Unknown"), "")]
    if homes:
        home = max(homes, key=lambda each: (each.used is None, each.used or 0))
        lines.append((_("Fullest"), f"{printable(home.user)}: {home_usage_text(home)}", _warn_if(home.is_nearly_full)))
    return lines


def _growth_lines(space: ShareSpace) -> list[Line]:
    """Give the share's own growth, or else its volume's, and whichever of the two is full first."""
    growths = [(space.growth, "{text}"), (space.volume and space.volume.growth, _("Whole volume: {text}"))]
    known = [(growth, template) for growth, template in growths if growth]
    if not known:
        return [(_("Growth"), _("Too little history"), "")]
    growth, template = known[0]
    lines = [(_("Growth"), template.format(text=_growth_text(growth)), "")]
    forecasts = [
        (Forecast(full.low_seconds, full.likely_seconds, full.high_seconds, growth.observed_seconds), template)
        for growth, template in known
        if (full := growth.full_in)
    ]
    if forecasts:
        forecast, template = min(forecasts, key=lambda each: each[0].likely_seconds)
        is_soon = forecast.likely_seconds < FULL_SOON_SECONDS
        lines.append((_("Forecast"), template.format(text=forecast.text()), _warn_if(is_soon)))
    elif growth.bytes_per_day is not None:
        lines.append((_("Forecast"), _("Too little history"), ""))
    return lines


def _growth_text(growth: Growth) -> str:
    """A history of some hours says nothing about a day."""
    duration = format_duration(round(growth.observed_seconds, -2))
    if growth.bytes_per_day is None:
        return _("no steady growth over {duration}").format(duration=duration)
    if growth.observed_seconds < DAY:
        return _("{size} an hour over {duration}").format(
            size=format_size(growth.bytes_per_day // 24), duration=duration
        )
    return _("{size} a day over {duration}").format(size=format_size(growth.bytes_per_day), duration=duration)


def import_lines(status: ImportStatus | None) -> list[Line]:
    return [(_("Status"), import_status_text(status), _warn_if(status.needs_attention))] if status else []


def import_remark() -> str:
    return _("Until the import is finished, files of the old server may be missing or out of date here.")


def protection_lines(item: Protection | None, *, are_snapshots_known: bool) -> list[Line]:
    if item is None:
        return [(_("Status"), _("Unknown"), "")]
    state, status = protection_badge(item)
    is_unknown = item.level is ProtectionLevel.UNKNOWN or (
        item.level is ProtectionLevel.JOB_PROBLEM and not item.reason
    )
    missing = _("Unknown") if is_unknown else _("none")
    return [
        (_("Status"), status, _warn_if(state is DisplayState.WARNING)),
        (_("Last snapshot"), snapshot_text(item) or (_("none") if are_snapshots_known else _("Unknown")), ""),
        (_("Last backup"), short_time(item.last_backup) if item.last_backup else missing, ""),
        (_("Last proven restore"), short_time(item.last_proven_restore) if item.last_proven_restore else missing, ""),
    ]


def protection_details(item: Protection | None) -> str:
    return printable(item.details) if item else ""


def people_lines(share: SmbShare, people: SharePeople) -> list[Line]:
    lines = [(_("Open to"), printable(users_text(share)), "")]
    if people.writers or not people.unchecked:
        lines.append((_("Can write"), summarize_names(people.writers) or _("nobody"), ""))
    if people.readers:
        lines.append((_("Can only read"), summarize_names(people.readers), ""))
    if people.refused:
        text = _("{names}, by the folder's permissions").format(names=summarize_names(people.refused))
        lines.append((_("Kept out"), text, ""))
    if people.unchecked:
        lines.append((_("Not checked"), printable("; ".join(people.unchecked)), ""))
    return lines


def open_file_lines(state: ShareState, share: SmbShare) -> list[Line]:
    """List the files that are being written first, since those keep others waiting."""
    if error := sessions_read_error(state):
        return [(_("Unknown"), error.message_with_hint, "")]
    handles = sorted(file_handles_in(state, share), key=lambda handle: (not handle.file.is_writing, handle.file.name))
    users = sorted({printable(session.user) for session in state.sessions_of(share)})
    count = format_count(len(handles))
    if state.sessions_kept_from:
        count = _("{sessions} at {time}").format(sessions=count, time=exact_time(state.sessions_kept_from))
    return [
        (_("Connected"), summarize_names(users) or _("nobody"), ""),
        (_("Open files"), count, ""),
        *((printable(handle.session.user), short_path(handle.file.name), "") for handle in handles[:MAX_LISTED]),
    ]


def deletion_lines(found: ChangeList | NasError | None) -> list[Line]:
    changes = found.changes if isinstance(found, ChangeList) else ()
    return [
        (
            short_time(change.at),
            f"{printable(change.user)}: {change_path_text(replace(change, path=short_path(change.path)))}",
            "",
        )
        for change in changes
    ]


def deletions_remark(share: SmbShare, found: ChangeList | NasError | None) -> str:
    """Say why there are none, or which may be missing. `found` is None until it has been read."""
    if logs_to_journal(share):
        return _("This share logs its deletions to the nodes' journals.")
    if not has_change_log(share):
        return _("This share does not log who deletes files.")
    if found is None:
        return _("Loading…")
    if isinstance(found, NasError):
        return join_sentences(_("The change log cannot be read"), found.message_with_hint)
    if found.changes or found.errors:
        return incomplete_text(found)
    return join_sentences(_("No deletion is logged."), limits_text(found))


def short_path(path: str) -> str:
    """Keep the end of a long path, which a label could not wrap."""
    text = printable(path)
    return text if len(text) <= _MAX_PATH_LENGTH else f"…{text[1 - _MAX_PATH_LENGTH :]}"


def slow_folder_lines(folder: CrowdedFolder | None) -> Sequence[Line]:
    if folder is None:
        return ()
    text = ngettext("{path} has {n} file", "{path} has {n} files", folder.file_count)
    text = text.format(path=short_path(folder.path), n=format_count(folder.file_count))
    return [(_("Slow folder"), text, DisplayState.WARNING)]


def slow_folder_reason() -> str:
    return _(
        "Folders with many hundreds of files open slowly on GlusterFS, because each file is looked up on the bricks. "
        "Macs are affected most. A failover volume lists them much faster."
    )
