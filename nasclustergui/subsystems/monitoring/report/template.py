"""Turn the outline into templates, which Prometheus fills in on the nodes. `read.py` does the same in Python.

See https://prometheus.io/docs/prometheus/2.42/configuration/template_reference/. Every text is a quoted string, so
none can become part of the template.
"""

import json
from collections.abc import Callable, Iterable, Iterator
from operator import attrgetter
from string import Formatter

from nasclustergui.core.i18n import _
from nasclustergui.core.units import NBSP, format_decimal
from nasclustergui.subsystems.monitoring.report.model import Answer, Line, Outline, Question, Section, Unit

# Prometheus knows only UTC.
UTC_OFFSET = "scalar(max(node_time_zone_offset_seconds) or vector(0))"


def subject_template(outline: Outline) -> str:
    questions = [question for question in outline.questions if question.default.summary]
    lines = (line for question in questions for answer in question.answers for line in answer.lines)
    summaries = _print("; ").join(_answer(question, attrgetter("summary")) for question in questions)
    return f"{_queries(lines)}{_print(f'{outline.title}: ')}{summaries}"


def body_template(outline: Outline) -> str:
    parts = [_queries(outline.lines)]
    for question in outline.questions:
        parts += [_print(f"{question.title} "), _answer(question, attrgetter("text")), _print("\n")]
    for section in outline.sections:
        parts += _section(section)
    return "".join([*parts, _print(f"\n{outline.footer}\n")])


def _action(code: str) -> str:
    """Return an action on a line of its own. The line break is not part of the output."""
    return "{{ " + code + " -}}\n"


def _quote(text: str) -> str:
    return json.dumps(text, ensure_ascii=False)


def _print(text: str) -> str:
    return _action(_quote(text))


def _variable(line: Line) -> str:
    return "$" + line.id.replace("-", "_")


def _query(query: str, unit: Unit) -> str:
    return "query " + _quote(f"({query}) + {UTC_OFFSET}" if unit is Unit.TIME else query)


def _queries(lines: Iterable[Line]) -> str:
    return "".join(
        _action(f"{_variable(line)} := {_query(line.query, line.unit)} | sortByLabel {_quote(line.subject_label)}")
        for line in lines
    )


def _any_appears(lines: Iterable[Line]) -> str:
    return f"(or {' '.join(map(_variable, lines))})"


def _answer(question: Question, wording: Callable[[Answer], str]) -> str:
    branches = (
        _action(f"{'else if' if index else 'if'} {_any_appears(answer.lines)}") + _print(wording(answer))
        for index, answer in enumerate(question.answers)
    )
    return "".join([*branches, _action("else"), _print(wording(question.default)), _action("end")])


def _section(section: Section) -> Iterator[str]:
    yield _print(f"\n{section.title}\n")
    for line in section.lines:
        yield from _line(line)
    yield _action(f"if not {_any_appears(section.lines)}") + _print(f"- {section.empty_text}\n") + _action("end")


def _line(line: Line) -> Iterator[str]:
    for figure in line.figures:
        yield _action(f"$all_{figure.name} := {_query(figure.query, figure.unit)}")
    yield _action(f"range $row := {_variable(line)}")
    placeholders = {"value": f"($row.Value | {_formatter(line.unit)})"}
    for figure in line.figures:
        variable = placeholders[figure.name] = f"${figure.name}"
        yield _action(f"{variable} := {_quote(_('not known'))}")
        yield _action(f"range $all_{figure.name}")
        yield _action(f"if eq .Labels.{line.subject_label} $row.Labels.{line.subject_label}")
        yield _action(f"{variable} = .Value | {_formatter(figure.unit)}") + _action("end") + _action("end")
    operands = []
    for literal, name, _spec, _conversion in Formatter().parse(f"{line.concern.bullet} {line.text}\n"):
        operands.append(_quote(literal))
        if name:
            operands.append(placeholders.get(name, f"$row.Labels.{name}"))
    yield _action(f"print {' '.join(operands)}") + _action("end")


def _formatter(unit: Unit) -> str:
    decimal_point = format_decimal(0.5)[1]
    size = (  # "1.234ki" becomes "1.2 KiB".
        f'humanize1024 | reReplaceAll `[.](\\d)\\d*` "{decimal_point}$1" | reReplaceAll "k" "K" '
        f'| reReplaceAll `([A-Z]i)?$` "{NBSP}${{1}}B"'
    )
    return {
        Unit.COUNT: 'printf "%.0f"',
        Unit.PERCENT: f'printf "%.0f{NBSP}%%"',
        Unit.BYTES: size,
        Unit.BYTES_CHANGE: f'{size} | reReplaceAll `^([1-9])` "+$1"',
        Unit.TIME: 'humanizeTimestamp | printf "%.16s"',
    }[unit]
