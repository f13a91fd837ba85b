"""Fill in the report on the workstation, with the queries that Prometheus runs for the mail."""

import math
import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from functools import cache
from typing import Any, NamedTuple

from nasclustergui.core.actions import live_cluster_text
from nasclustergui.core.errors import InvalidInput, ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.units import format_percent, format_size
from nasclustergui.remote.http import NodeHttpClient
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.monitoring.alerts.delivery import find_alerting_nodes
from nasclustergui.subsystems.monitoring.model import PORTS, PROMETHEUS_SERVER, MonitoringState
from nasclustergui.subsystems.monitoring.parse import parse_response
from nasclustergui.subsystems.monitoring.report.model import Line, Outline, Report, ReportAnswer, ReportEntry, Unit
from nasclustergui.subsystems.monitoring.report.outline import report_outline
from nasclustergui.subsystems.monitoring.report.template import UTC_OFFSET

_QUERY_TIMEOUT = 30.0


class Sample(NamedTuple):
    labels: dict[str, str]
    value: float


QueryRunner = Callable[[str], list[Sample]]


def read_report(cluster: Cluster, state: MonitoringState, job: Job) -> Report:
    """Ask the central node's Prometheus, or else the standby's. Raises NasError."""
    if cluster.playback is not None:
        raise InvalidInput(live_cluster_text())
    servers = [
        node_state.node
        for node_state in find_alerting_nodes(state)
        if node_state.component(PROMETHEUS_SERVER).running and not node_state.error
    ]
    if not servers:
        text = _("The report needs a Prometheus that the application manages, and none is responding.")
        raise ServiceDown(text, hint=_("Set up Prometheus on the Metrics page."))
    client = NodeHttpClient(cluster.nodes[servers[0]], PORTS[PROMETHEUS_SERVER])

    def run_query(query: str) -> list[Sample]:
        response = client.request("/api/v1/query", job, {"query": query}, timeout_seconds=_QUERY_TIMEOUT)
        return parse_response(client.name, response, parse_samples)

    return fill_in(report_outline(cluster.profile.name), cache(run_query))


def parse_samples(data: Any) -> list[Sample]:
    return [Sample(result["metric"], float(result["value"][1])) for result in data["result"]]


def fill_in(outline: Outline, run_query: QueryRunner) -> Report:
    (utc_offset,) = run_query(f"vector({UTC_OFFSET})")
    entries = [
        entry
        for section in outline.sections
        for line in section.lines
        for entry in _entries(section.id, line, run_query, utc_offset.value)
    ]
    appearing = {entry.id for entry in entries}
    answers = []
    summaries = []
    for question in outline.questions:
        applying = (answer for answer in question.answers if any(line.id in appearing for line in answer.lines))
        answer = next(applying, question.default)
        answers.append(ReportAnswer(question.id, answer.id, f"{question.title} {answer.text}"))
        summaries.append(answer.summary)
    paragraphs = [[answer.text for answer in answers]]
    for section in outline.sections:
        texts = [f"{entry.concern.bullet} {entry.text}" for entry in entries if entry.section == section.id]
        paragraphs.append([section.title, *(texts or [f"- {section.empty_text}"])])
    return Report(
        subject=f"{outline.title}: {'; '.join(filter(None, summaries))}",
        text="\n\n".join([*map("\n".join, paragraphs), outline.footer]) + "\n",
        answers=tuple(answers),
        entries=tuple(entries),
    )


def _entries(section: str, line: Line, run_query: QueryRunner, utc_offset: float) -> Iterator[ReportEntry]:
    def subject_of(sample: Sample) -> str:
        return sample.labels.get(line.subject_label, "")

    units = {"value": line.unit} | {figure.name: figure.unit for figure in line.figures}
    for sample in sorted(run_query(line.query), key=subject_of):
        numbers = {"value": sample.value}
        for figure in line.figures:
            matching = (other.value for other in run_query(figure.query) if subject_of(other) == subject_of(sample))
            numbers[figure.name] = next(matching, math.nan)
        values = {name: number if math.isfinite(number) else None for name, number in numbers.items()}
        texts = {name: _format(value, units[name], utc_offset) for name, value in values.items()}
        text = line.text.format_map(defaultdict(str, sample.labels | texts))
        shown = {name: value for name, value in values.items() if f"{{{name}}}" in line.text}
        yield ReportEntry(section, line.id, line.concern, text, sample.labels, shown)


def _format(value: float | None, unit: Unit, utc_offset: float) -> str:
    if value is None:
        return _("not known")
    match unit:
        case Unit.COUNT:
            return f"{value:.0f}"
        case Unit.PERCENT:
            return format_percent(value)
        case Unit.BYTES:
            return format_size(value)
        case Unit.BYTES_CHANGE:
            return ("+" if value > 0 else "") + format_size(value)
        case Unit.TIME:
            return time.strftime("%Y-%m-%d %H:%M", time.gmtime(value + utc_offset))
