"""The clients connected to a volume, shown before it is stopped or deleted."""

from dataclasses import dataclass, field

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence
from nasclustergui.core.units import format_count

MAX_LISTED_HOSTS = 6


@dataclass(frozen=True)
class ConnectedClients:
    """The clients of one volume, excluding the pool's own daemons.

    Attributes:
        hosts: The client hosts, by name where one is known.
        client_count: The number of mounts and programs.
        unknown_reason: Why the clients could not be determined, or "".
        volume: The volume name, kept so that the query can be repeated.
    """

    hosts: tuple[str, ...] = ()
    client_count: int = 0
    unknown_reason: str = ""
    volume: str = field(default="", compare=False)


def clients_placeholder(volume: str) -> ConnectedClients:
    """Return a placeholder for the clients, to be replaced when the plan is rebuilt before it is shown."""
    return ConnectedClients(unknown_reason=_("GlusterFS was not queried."), volume=volume)


def client_consequences(volume: str, connected: ConnectedClients | None) -> tuple[Consequence, ...]:
    """Describe how taking the volume offline affects its clients. Return nothing if they were not checked."""
    if connected is None:
        return ()
    if connected.unknown_reason:
        title = _("The clients of {volume} are unknown").format(volume=volume)
        return (Consequence(Severity.WARN, title, connected.unknown_reason),)
    if not connected.client_count:
        text = _("This does not include machines that are powered off now and will mount it later.")
        return (Consequence(Severity.OK, _("No client is connected to {volume}").format(volume=volume), text),)
    shown = ", ".join(connected.hosts[:MAX_LISTED_HOSTS])
    unlisted = len(connected.hosts) - MAX_LISTED_HOSTS
    if unlisted > 0:
        shown += " " + _("and {n} more").format(n=format_count(unlisted))
    title = ngettext("{n} client is connected: {hosts}", "{n} clients are connected: {hosts}", connected.client_count)
    text = _("Programs on these hosts will get errors for every open file. Unmount the volume there first.")
    return (Consequence(Severity.CRITICAL, title.format(n=format_count(connected.client_count), hosts=shown), text),)
