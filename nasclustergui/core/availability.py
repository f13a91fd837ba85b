"""When each endpoint was probed and when it was down, and the availability that follows. No I/O."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace

from nasclustergui.core.probes import ProbesState

Period = tuple[float, float]  # From and until, as Unix times.
RETENTION_SECONDS = 30 * 86400.0
MAX_PERIODS = 500  # Of each kind, per endpoint.
MAX_PROBE_GAP = 120.0  # Seconds. In a longer pause between two results, the endpoint was not watched.
MAX_RESULT_DELAY = 15.0  # Seconds from a probe's first miss to the result that confirms it.


@dataclass(frozen=True)
class EndpointHistory:
    """The periods are sorted and do not overlap."""

    kind: str
    name: str
    probed: tuple[Period, ...] = ()
    outages: tuple[Period, ...] = ()

    def probed_seconds(self, since: float) -> float:
        return _seconds_since(self.probed, since)

    def outage_seconds(self, since: float) -> float:
        return _seconds_since(self.outages, since)

    def availability(self, since: float) -> float | None:
        """Return the fraction of the probed time in which clients were served, or None if it was not probed."""
        probed = self.probed_seconds(since)
        return max(0.0, 1 - self.outage_seconds(since) / probed) if probed else None


Histories = Mapping[str, EndpointHistory]  # By the endpoint's key.


def _seconds_since(periods: Iterable[Period], since: float) -> float:
    return sum(max(0.0, end - max(start, since)) for start, end in periods)


def merge_periods(periods: Iterable[Period]) -> tuple[Period, ...]:
    """Return the union of the periods."""
    merged: list[Period] = []
    for start, end in sorted(periods):
        if merged and start <= merged[-1][1]:
            merged[-1] = (merged[-1][0], max(merged[-1][1], end))
        else:
            merged.append((start, end))
    return tuple(merged)


def with_results(histories: Histories, probes: ProbesState) -> Histories:
    """Return the histories, extended to the time of these results."""
    extended = dict(histories)
    now = probes.read_at
    for status in probes.endpoints:
        if status.level is None:
            continue
        endpoint = status.endpoint
        history = histories.get(endpoint.key) or EndpointHistory(endpoint.kind, endpoint.name)
        last_probed_at = history.probed[-1][1] if history.probed else float("-inf")
        watched_since = last_probed_at if 0 <= now - last_probed_at <= MAX_PROBE_GAP else now
        outages = history.outages
        if (down_since := status.down_since) is not None:
            down_since = max(down_since, watched_since - MAX_RESULT_DELAY)
            watched_since = min(watched_since, down_since)
            outages = merge_periods((*outages, (down_since, now)))
        probed = merge_periods((*history.probed, (watched_since, now)))
        extended[endpoint.key] = EndpointHistory(endpoint.kind, endpoint.name, probed, outages)
    return extended


def merge_histories(older: Histories, newer: Histories, now: float) -> Histories:
    """Combine what two windows have seen, and drop what is too old or too much to keep."""
    merged = {}
    for key, history in {**older, **newer}.items():
        other = older.get(key, history)
        probed = merge_periods((*other.probed, *history.probed))
        outages = merge_periods((*other.outages, *history.outages))
        overflowing = (periods[-MAX_PERIODS][0] for periods in (probed, outages) if len(periods) > MAX_PERIODS)
        since = max((now - RETENTION_SECONDS, *overflowing))
        if probed := _cut_before(probed, since):
            merged[key] = replace(history, probed=probed, outages=_cut_before(outages, since))
    return merged


def _cut_before(periods: Iterable[Period], since: float) -> tuple[Period, ...]:
    return tuple((max(start, since), end) for start, end in periods if end >= since)
