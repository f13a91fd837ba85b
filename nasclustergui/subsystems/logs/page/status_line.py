"""The texts of the Logs page's status line and problem list."""

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from nasclustergui.core.clock import wall_time
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import format_count, short_time
from nasclustergui.subsystems.logs.manager import LogPhase, NodeLogStatus
from nasclustergui.subsystems.logs.model import describe_clock_skew

FOLLOWER_TIMEOUT = 6.0  # seconds; the script that streams a node's logs sends a sign of life every second


class LogStatusLine(NamedTuple):
    """The status line: a display state such as "ok" or "warn", its text, and a list of problems."""

    display_state: str
    text: str
    problems: tuple[str, ...] = ()


def lost_since(status: NodeLogStatus, last_contact: float, now: float) -> float | None:
    """Return the Unix time since which a node has been unresponsive, or None if it is not."""
    if status.phase is LogPhase.UNREACHABLE:
        return status.last_contact_at
    return last_contact if status.phase is LogPhase.FOLLOWING and now - last_contact > FOLLOWER_TIMEOUT else None


def build_status_line(
    statuses: Sequence[NodeLogStatus],
    last_contact: dict[str, float],
    *,
    follows_new_entries: bool,
    paused_at: float | None,
    read_at: float | None,
    loki_node: str = "",
) -> LogStatusLine:
    """Summarize the status of a session.

    Args:
        paused_at: The Unix time at which the page was paused.
        read_at: When the logs were read, if they are not live.
        loki_node: The node whose Loki was queried instead of the nodes.
    """
    now = wall_time()
    lost_at = {
        status.node: at
        for status in statuses
        if (at := lost_since(status, last_contact.get(status.node, 0.0), now)) is not None
    }
    reading = [status.node for status in statuses if status.phase is LogPhase.LOADING]
    parts = [] if loki_node else [_lost_text(node, at) for node, at in lost_at.items()]
    parts += [
        text for status in statuses if status.inventory is not None and (text := describe_clock_skew(status.inventory))
    ]
    dropped = sum(status.dropped_count for status in statuses)
    if dropped:
        parts.append(ngettext("{n} line skipped", "{n} lines skipped", dropped).format(n=format_count(dropped)))
    available = len(statuses) - len(lost_at) - len(reading)
    nodes = ngettext("{online} of {n} node", "{online} of {n} nodes", len(statuses)).format(
        online=available, n=len(statuses)
    )
    if loki_node:
        nodes = _("Loki on {node}").format(node=loki_node)
    state = "warn" if lost_at else "ok"
    if reading:
        state = "busy"
        label = _("Reading from {names}").format(names=", ".join(reading))
    elif paused_at is not None:
        state = "stopped"
        label = _("Paused since {time}").format(time=short_time(paused_at))
    elif follows_new_entries and not available:
        state = "stale"
        label = _("Not live")
    elif follows_new_entries:
        label = _("Live")
    else:
        state = "stale"
        label = _("As of {time}, not live").format(time=short_time(read_at))
    return LogStatusLine(state, " · ".join([label, nodes, *parts]), tuple(_problems(statuses)))


def _lost_text(node: str, at: float) -> str:
    if not at:
        return _("{node}: no connection").format(node=node)
    return _("{node}: no connection since {time}").format(node=node, time=short_time(at))


def _problems(statuses: Iterable[NodeLogStatus]) -> Iterable[str]:
    for status in statuses:
        if status.error is not None and status.phase is LogPhase.UNREACHABLE and status.inventory is None:
            yield str(status.error)
        elif status.inventory is not None and status.inventory.collector_node:
            text = _("{node}: showing the logs that {other} collected from it.")
            yield text.format(node=status.node, other=status.inventory.collector_node)
        yield from (str(error) for error in status.errors_by_source.values())
        if status.missing_entries_error is not None:
            yield status.missing_entries_error.message_with_hint
        if status.inventory is not None and not status.inventory.as_root:
            yield _("{node}: the logs were read as the login user, who may see less than root.").format(
                node=status.node
            )


def older_entries_text(complete_since: int | None, full: bool, has_older: bool, limit: int) -> str:
    """Return the text above the first row, which says whether there are older entries."""
    if full:
        return _(
            "At most {n} entries are kept in memory. To see older ones, select a time range or fewer sources."
        ).format(n=format_count(limit))
    if complete_since is not None:
        at = short_time(complete_since / 1e6)
        return _("Showing all entries since {time}. Older entries are available.").format(time=at)
    return _("Older entries are available.") if has_older else _("No older entries are available.")
