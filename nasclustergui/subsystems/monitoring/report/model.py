"""The outline of the weekly report, and a report that has been filled in from it."""

from collections.abc import Iterator
from enum import Enum, StrEnum, auto
from typing import NamedTuple


class Unit(Enum):
    COUNT = auto()
    PERCENT = auto()
    BYTES = auto()
    BYTES_CHANGE = auto()
    TIME = auto()  # Unix time


class Concern(StrEnum):
    """What a line means for the administrator."""

    NONE = "none"
    TASK = "task"
    RISK = "risk"  # To the data
    UNKNOWN = "unknown"  # It may hide a risk to the data.

    @property
    def bullet(self) -> str:
        return {Concern.NONE: "-", Concern.UNKNOWN: "?"}.get(self, "!")


class Figure(NamedTuple):
    """A number in a line. It is "not known" if `query` has no series for the line's subject."""

    name: str
    query: str
    unit: Unit


class Line(NamedTuple):
    """A sentence that appears once for each series of a PromQL query.

    Attributes:
        id: Its name in JSON.
        text: Its placeholders are `value`, the names of the figures, and labels.
        subject_label: The label that sorts the series, and matches them with those of the figures.
        unit: That of `value`.
    """

    id: str
    query: str
    text: str
    subject_label: str = ""
    unit: Unit = Unit.COUNT
    figures: tuple[Figure, ...] = ()
    concern: Concern = Concern.NONE
    advice: str = ""


class Section(NamedTuple):
    """`empty_text` stands in if none of the lines appears."""

    id: str
    title: str
    lines: tuple[Line, ...]
    empty_text: str


class Answer(NamedTuple):
    """An answer that applies if one of `lines` appears. `summary` is its wording in the subject."""

    id: str
    text: str
    summary: str = ""
    lines: tuple[Line, ...] = ()


class Question(NamedTuple):
    """The first of `answers` that applies is given, or else the `default`."""

    id: str
    title: str
    answers: tuple[Answer, ...]
    default: Answer


class Outline(NamedTuple):
    title: str
    questions: tuple[Question, ...]
    sections: tuple[Section, ...]
    footer: str

    @property
    def lines(self) -> Iterator[Line]:
        return (line for section in self.sections for line in section.lines)


class ReportAnswer(NamedTuple):
    question: str
    answer: str
    text: str


class ReportEntry(NamedTuple):
    """One line of a report. `values` has the numbers in its text, with None for those that are not known."""

    section: str
    id: str
    concern: Concern
    text: str
    labels: dict[str, str]
    values: dict[str, float | None]


class Report(NamedTuple):
    subject: str
    text: str
    answers: tuple[ReportAnswer, ...]
    entries: tuple[ReportEntry, ...]
