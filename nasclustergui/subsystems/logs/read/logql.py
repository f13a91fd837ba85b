"""Build LogQL queries for Loki from the selected filters."""

import json
import re
from collections.abc import Collection, Iterable

from nasclustergui.subsystems.logs.model import LogSeverity

# The level names used by Loki and its clients.
SEVERITY_BY_LEVEL = {
    **dict.fromkeys(("critical", "fatal", "emerg", "alert", "crit"), LogSeverity.CRITICAL),
    **dict.fromkeys(("error", "err"), LogSeverity.ERROR),
    **dict.fromkeys(("warn", "wrn", "warning"), LogSeverity.WARNING),
    "notice": LogSeverity.NOTICE,
    **dict.fromkeys(("debug", "dbg", "trace"), LogSeverity.DEBUG),
}
_COMMON_LABELS = ("host", "job", "service_name")


def build_logql(
    selected: Iterable[tuple[str, str]],
    labels: Collection[str],
    text: str = "",
    is_regex: bool = False,
    severity: LogSeverity = LogSeverity.DEBUG,
) -> str:
    """Build a query for lines with the selected (label, value) pairs that contain the text, ignoring case.

    Several values of one label are alternatives. Loki requires a label, so one of the existing `labels` is used if none
    is selected.
    """
    values: dict[str, list[str]] = {}
    for name, value in selected:
        values.setdefault(name, []).append(value)
    detected_levels = values.pop("detected_level", [])  # not indexed, so a selector would never match it
    parts = [f"{name}={_quote(label_values[0])}" for name, label_values in values.items() if len(label_values) == 1]
    parts += [
        f"{name}=~{_quote('|'.join(map(re.escape, choices)))}" for name, choices in values.items() if len(choices) > 1
    ]
    query = f"{{{', '.join(parts)}}}" if parts else match_all_logql(labels)
    if text:
        query += f" |~ {_quote('(?im)' + text if is_regex else '(?i)' + re.escape(text))}"
    if detected_levels:
        query += f" | detected_level=~{_any_of(detected_levels)}"
    # As in the severity column, detected_level counts only for lines without a level.
    if severity is LogSeverity.INFO:  # unknown levels count as info
        levels = _any_of(word for word, level in SEVERITY_BY_LEVEL.items() if level < severity)
        query += f' | level!~{levels} | level!="" or detected_level!~{levels}'
    elif severity > LogSeverity.INFO:
        levels = _any_of(word for word, level in SEVERITY_BY_LEVEL.items() if level >= severity)
        query += f' | level="" or level=~{levels} | level!="" or detected_level=~{levels}'
    return query


def _any_of(words: Iterable[str]) -> str:
    """Build a pattern for a label filter. Without the anchors, Loki would accept "stderr" for "error|err"."""
    return _quote(f"(?i)^({'|'.join(map(re.escape, words))})$")


def match_all_logql(labels: Collection[str]) -> str:
    """Build a query for all lines that have the most common label, or one that an empty Loki will have."""
    name = next((name for name in (*_COMMON_LABELS, *labels) if name in labels), "service_name")
    return f'{{{name}=~".+"}}'


def _quote(text: str) -> str:
    return json.dumps(text, ensure_ascii=False)
