"""The answers. The values of the enums appear in JSON output."""

from dataclasses import dataclass
from enum import StrEnum
from typing import NamedTuple

from nasclustergui.core.i18n import join_sentences


class ShareAccess(StrEnum):
    WORKS = "works"
    NOT_CHECKED = "not-checked"
    IN_DOUBT = "in-doubt"  # No probe fails, but a critical problem can affect what the probes do not try.
    FAILS = "fails"


class DataRisk(StrEnum):
    NONE_KNOWN = "none-known"
    BACKUP = "backup"  # A backup is missing, or its job has a problem.
    UNKNOWN = "unknown"
    REDUNDANCY = "redundancy"
    UNAVAILABLE = "unavailable"
    DAMAGE = "damage"


class AccessAnswer(NamedTuple):
    result: ShareAccess
    text: str


class DataAnswer(NamedTuple):
    result: DataRisk
    text: str


@dataclass(frozen=True)
class Answers:
    """What the cluster's status means for people.

    Attributes:
        headline: What has happened, without a full stop.
        access: Whether people can work. None if the cluster has no shares.
        data: Whether data is at risk. None if the cluster stores none.
        advice: The steps to take, the first one first.
    """

    headline: str
    access: AccessAnswer | None = None
    data: DataAnswer | None = None
    advice: tuple[str, ...] = ()

    @property
    def text(self) -> str:
        """The three answers as sentences."""
        return join_sentences(*(answer.text for answer in (self.access, self.data) if answer), *self.advice[:1])
