"""Reports the start and the end of each endpoint's outage for the timeline. No I/O."""

from nasclustergui.cluster.probes.texts import status_details
from nasclustergui.core.events import Event, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.probes import EndpointStatus, ProbesState
from nasclustergui.core.units import format_duration


class OutageTracker:
    """Remembers which endpoints are down. Endpoints that fail or recover together share one event."""

    def __init__(self) -> None:
        self._down_since: dict[str, float] = {}

    def update(self, probes: ProbesState) -> tuple[Event, ...]:
        """Return the events since the last call. An outage ends only when the endpoint is seen to work."""
        started: dict[str, list[EndpointStatus]] = {}
        ended: dict[float, list[EndpointStatus]] = {}
        down_since = {}
        for status in probes.endpoints:
            key = status.endpoint.key
            if status.down_since is not None:
                if key not in self._down_since:
                    started.setdefault(status_details(status), []).append(status)
                down_since[key] = self._down_since.get(key, status.down_since)
            elif key in self._down_since and status.level is None:
                down_since[key] = self._down_since[key]
            elif key in self._down_since:
                ended.setdefault(self._down_since[key], []).append(status)
        self._down_since = down_since
        return (
            *(_start_event(statuses, details, probes.read_at) for details, statuses in started.items()),
            *(_end_event(statuses, since, probes.read_at) for since, statuses in ended.items()),
        )


def _names(statuses: list[EndpointStatus]) -> str:
    return summarize_names(f"{status.endpoint.kind} {status.endpoint.name}" for status in statuses)


def _start_event(statuses: list[EndpointStatus], details: str, at: float) -> Event:
    title = _("Outage for clients: {endpoints}").format(endpoints=_names(statuses))
    return Event(at, Severity.CRITICAL, title, details, subject=statuses[0].endpoint.name)


def _end_event(statuses: list[EndpointStatus], since: float, at: float) -> Event:
    title = _("Outage ended: {endpoints}").format(endpoints=_names(statuses))
    text = _("It lasted about {time}.").format(time=format_duration(round(at - since)))
    return Event(at, Severity.OK, title, text, subject=statuses[0].endpoint.name)
