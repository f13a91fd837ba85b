"""Parse responses of the Prometheus and Alertmanager HTTP APIs.

See https://prometheus.io/docs/prometheus/2.42/querying/api/ and Alertmanager's api/v2/openapi.yaml.
"""

import json
import re
from collections.abc import Callable, Iterator, Mapping
from typing import TYPE_CHECKING, Any, NamedTuple

from nasclustergui.core.clock import parse_timestamp
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.monitoring.labels import identify_series
from nasclustergui.subsystems.monitoring.labels import node_of as node_of
from nasclustergui.subsystems.monitoring.metrics import NODE_LABEL
from nasclustergui.subsystems.monitoring.model import (
    MESSAGE_FORMAT_PREFIX,
    REVISION_PREFIX,
    ROUTINE_LABEL,
    RULES_FILE,
    Alert,
    ScrapeTarget,
    Silence,
)

if TYPE_CHECKING:
    import numpy as np
    import numpy.typing as npt

    from nasclustergui.core.series import TimeArray

FEDERATION_PATH = "/federate"
START_SILENCE_MARK = "[planned outage]"  # Ends the comment of the brief silence for a start of the cluster
SILENCE_MARK_PREFIX = "nascluster "  # Precedes the ID in the comment of a silence that the application created
_DAYS_PER_UNIT = {"y": 365.0, "w": 7.0, "d": 1.0, "h": 1 / 24, "m": 1 / 1440, "s": 1 / 86400, "ms": 1 / 86400000}


class QuerySeries(NamedTuple):
    """One time series of a query result. Times are ascending; an instant query yields a single sample."""

    labels: Mapping[str, str]
    times: TimeArray
    values: npt.NDArray[np.floating[Any]]

    @property
    def name(self) -> str:
        """The series in PromQL notation, such as up{job="node"}."""
        rest = ", ".join(f"{name}={json.dumps(value)}" for name, value in self.labels.items() if name != "__name__")
        return self.labels.get("__name__", "") + (f"{{{rest}}}" if rest else "")


def parse_response[T](node: str, response: bytes, parse: Callable[[Any], T], *, envelope: bool = True) -> T:
    """Decode a JSON response and pass it to `parse`; with `envelope`, pass only its "data" member.

    Raises UnexpectedOutput if the response is malformed.
    """
    try:
        data = json.loads(response)
        return parse(data["data"] if envelope and isinstance(data, dict) else data)
    except (ValueError, KeyError, TypeError, AttributeError, IndexError) as error:
        message = _("{node}: Prometheus returned a response that cannot be parsed.").format(node=node)
        raise UnexpectedOutput(message, details=f"{error!r}\n{response[:2000].decode('utf-8', 'replace')}") from error


def parse_targets(data: Any, hosts: Mapping[str, str], server_node: str) -> tuple[ScrapeTarget, ...]:
    def parse_entries() -> Iterator[ScrapeTarget]:
        for target in data["activeTargets"]:
            labels = target["labels"]
            up = {"up": True, "down": False}.get(target["health"])
            address = target["scrapeUrl"].partition("://")[2].partition("?")[0]
            yield ScrapeTarget(
                scraped_by=server_node,
                job=labels["job"],
                address=address,
                node=node_of(labels, hosts, server_node),
                up=up,
                error=target["lastError"],
                scraped_at=parse_timestamp(target["lastScrape"]),
            )

    return tuple(parse_entries())


def parse_alerts(data: Any, hosts: Mapping[str, str], server_node: str) -> tuple[Alert, ...]:
    """Parse the pending and firing alerts of Prometheus. Each series is a separate alert."""
    by_rule: dict[str, list[Any]] = {}
    for alert in data["alerts"]:
        if ROUTINE_LABEL not in alert["labels"]:
            by_rule.setdefault(alert["labels"]["alertname"], []).append(alert)
    return tuple(
        Alert(
            rule,
            series.subject,
            value=float(alert["value"]),
            since=parse_timestamp(alert["activeAt"]),
            firing=alert["state"] == "firing",
            from_prometheus=True,
            labels=series.labels,
            informational=alert["labels"].get("severity", "").lower() in ("none", "info"),
        )
        for rule, rule_alerts in by_rule.items()
        for alert, series in zip(
            rule_alerts, identify_series([entry["labels"] for entry in rule_alerts], hosts, server_node), strict=True
        )
    )


def parse_last_reload(response: Any) -> tuple[float, bool]:
    """Return when Prometheus last loaded its configuration, and whether the latest reload succeeded."""
    return parse_timestamp(response["lastConfigTime"]), bool(response["reloadConfigSuccess"])


def managed_rule_names(response: Any) -> set[str]:
    """Return the names of the loaded rules that come from the managed rules file."""
    return {rule["name"] for rule in _managed_rules(response) if rule.get("type") != "recording"}


def managed_rule_errors(response: Any) -> tuple[tuple[str, str], ...]:
    """Return the name and error of each managed rule whose latest evaluation failed."""
    return tuple((rule["name"], rule["lastError"]) for rule in _managed_rules(response) if rule.get("lastError"))


def _managed_rules(response: Any) -> list[Any]:
    return [rule for group in response["groups"] if group["file"] == RULES_FILE for rule in group["rules"]]


def silence_comment_marker(silence_id: str) -> str:
    """Return the suffix that identifies one of the application's silences in an Alertmanager comment."""
    return f"[{SILENCE_MARK_PREFIX}{silence_id}]"


def managed_silence_ids(response: Any) -> tuple[str, ...]:
    """Return the application's ID of each active or pending Alertmanager silence that it created."""
    comments = (silence["comment"] for silence in response if silence["status"]["state"] != "expired")
    marks = (re.search(rf"\[{SILENCE_MARK_PREFIX}([^][]*)\]$", comment) for comment in comments)
    return tuple(mark[1] for mark in marks if mark)


def parse_receivers_revision(response: Any) -> str:
    """Return the digest of the receivers that Alertmanager has loaded, or "" if its configuration has none."""
    names = (receiver["name"] for receiver in response)
    return next((name.removeprefix(REVISION_PREFIX) for name in names if name.startswith(REVISION_PREFIX)), "")


def parse_message_format(response: Any) -> int:
    """Return the version of the message templates that Alertmanager has loaded, or 0 for its own."""
    versions = (re.fullmatch(rf"{MESSAGE_FORMAT_PREFIX}(\d+)", receiver["name"]) for receiver in response)
    return max((int(version[1]) for version in versions if version), default=0)


def unsupported_silence_comments(data: Any) -> tuple[str, ...]:
    """Return the comments of the active silences that others created and `parse_silences` skips."""
    listed = {silence.id for silence in parse_silences(data)}
    return tuple(
        silence["comment"] or silence["id"]
        for silence in data
        if silence["status"]["state"] == "active"
        and silence["id"] not in listed
        and f"[{SILENCE_MARK_PREFIX}" not in silence["comment"]
        and not silence["comment"].endswith(START_SILENCE_MARK)
    )


def parse_silences(data: Any) -> tuple[Silence, ...]:
    """Parse the active and pending silences that others created in Alertmanager.

    Silences with matchers that `Silence` cannot express are skipped, because they would suppress too much.
    """

    def parse_entries() -> Iterator[Silence]:
        for silence in data:
            matchers = {match["name"]: match["value"] for match in silence["matchers"]}
            has_only_equality = all(
                not match["isRegex"] and match.get("isEqual", True) for match in silence["matchers"]
            )
            is_managed = f"[{SILENCE_MARK_PREFIX}" in silence["comment"]
            if (
                silence["status"]["state"] == "expired"
                or is_managed
                or not has_only_equality
                or not matchers.keys() <= {"alertname", NODE_LABEL}
            ):
                continue
            rules = (f"monitoring/{matchers['alertname']}/",) if "alertname" in matchers else ("monitoring/",)
            nodes = (matchers[NODE_LABEL],) if NODE_LABEL in matchers else ()
            yield Silence(
                id=silence["id"],
                problem_key_prefixes=rules,
                nodes=nodes,
                starts_at=parse_timestamp(silence["startsAt"]),
                ends_at=parse_timestamp(silence["endsAt"]),
                reason=silence["comment"],
                created_by=silence["createdBy"],
                only_in_alertmanager=True,
            )

    return tuple(parse_entries())


def parse_series(data: Any) -> tuple[QuerySeries, ...]:
    """Parse the result of an instant or range query. A string result becomes a series of that name without a value."""
    if data["resultType"] == "string":
        at, text = data["result"]
        return (_build_series({"__name__": text}, [(at, "nan")]),)
    if data["resultType"] == "scalar":
        return (_build_series({}, [data["result"]]),)
    return tuple(
        _build_series(result["metric"], result.get("values") or [result["value"]]) for result in data["result"]
    )


def _build_series(labels: Mapping[str, str], pairs: list[Any]) -> QuerySeries:
    times, values = zip(*pairs, strict=True)
    import numpy as np  # Slow to import, and most commands parse no series

    exact = np.array(values).astype(np.float64)  # Compared with thresholds; float32 would lose minutes of a timestamp
    too_large = np.abs(exact) > np.finfo(np.float32).max  # Charts use float32
    return QuerySeries(labels, np.array(times, np.float64), np.where(too_large, np.copysign(np.inf, exact), exact))


def parse_retention(data: Any) -> tuple[float, int]:
    """Parse the retention ("15d" or "15d or 512MiB") into days and bytes; 0 means no limit."""
    days = 0.0
    size_bytes = 0
    for part in data["storageRetention"].split(" or "):
        if match := re.fullmatch(r"([\d.]+)([BKMGTPE])i?B?", part):
            size_bytes = int(float(match[1]) * 1024 ** "BKMGTPE".index(match[2]))
        else:
            days = sum(int(count) * _DAYS_PER_UNIT[unit] for count, unit in re.findall(r"(\d+)(ms|[ywdhms])", part))
    return days, size_bytes
