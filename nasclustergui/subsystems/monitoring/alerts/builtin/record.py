"""Everything that is known about a built-in alert rule."""

import re
from dataclasses import dataclass
from enum import Enum, auto
from typing import NamedTuple

from nasclustergui.subsystems.monitoring.model import AlertRule


class MessageVariant(NamedTuple):
    """The texts that replace those of a `RuleMessage` while a pipeline of Prometheus's templates has a result.

    With an `ending`, the variant has words of its own for the alert's labels, which are then left out.
    """

    condition: str
    event: str = ""
    advice: str = ""
    ending: str = ""


class RuleMessage(NamedTuple):
    """What a rule's notifications say. A placeholder is filled in with the alert's label of that name.

    Attributes:
        event: What has happened. It follows the cluster's name in the subject.
        ending: The same, for the end of the alert.
        advice: What to do, if the rule's note does not say that.
        risk: What it means for the data, besides the number of copies.
        labels: The labels that tell the rule's alerts apart, besides those in `event`.
        particulars: A template of Prometheus for what follows the sentence about an alert.
        variants: The first one that applies is used.
        states_outcome: Whether the subject ends with how the shares work. It would play down damage to their files.
    """

    event: str
    ending: str
    advice: str = ""
    risk: str = ""
    labels: tuple[str, ...] = ()
    particulars: str = ""
    variants: tuple[MessageVariant, ...] = ()
    states_outcome: bool = True


class Measure(NamedTuple):
    """A condition that compares this quantity with the rule's threshold."""

    title: str


class ProblemKeys(NamedTuple):
    """The keys of the window's problems that a rule notifies about.

    Attributes:
        pattern: A regular expression, in which "{LABEL}" stands for a part of the key that is the alert's label.
        labels: Further labels of these alerts, as regular expressions.
        listed_in: The label in which each alert lists prefixes of the keys of its problems, between "|".
        only_if_critical: Whether a milder problem, which the rule does not report, has the same key.
    """

    pattern: str
    labels: tuple[tuple[str, str], ...] = ()
    listed_in: str = ""
    only_if_critical: bool = False

    def key_labels(self, key: str) -> dict[str, str] | None:
        """Return the labels that the key contains, or None if it is none of these."""
        match = re.fullmatch(re.sub(r"\{(\w+)\}", r"(?P<\1>[^/]*)", self.pattern), key)
        return match.groupdict("") if match else None


class EvidenceSite(Enum):
    """Where a rule's evidence is, which decides when it cannot be trusted."""

    CLUSTER = auto()
    OWN_NODE = auto()  # It does not depend on the other nodes.
    ANY_NODE = auto()  # The alert names no node, but its evidence may be on a single one.
    EVERY_NODE = auto()  # The same, and the values of the other nodes say nothing about that one.


class MessageGroup(Enum):
    """Alerts with a common cause, which share a message."""

    OUTAGE = auto()  # The loss of a node. They start and end together with its alert.
    DISK = auto()  # One failed disk
    SPACE = auto()


class PlannedOutage(Enum):
    NODE = auto()
    CLUSTER = auto()


@dataclass(frozen=True, kw_only=True)
class BuiltinRule:
    """A rule with its texts, and its relations to the window's problems and to other rules.

    The attributes that end in "_while" are the right side of a PromQL `and`, such as "on (volume) some_series".

    Attributes:
        condition: When it fires, in words with the placeholder {time}, or what it measures.
        is_window_problem: Whether its alert is a problem in the window, which does not otherwise report the condition.
        names_node: Whether a silence that is limited to some nodes can match its alerts.
        is_about_storage: Whether it reports a full or failing disk, which no maintenance explains.
        observed_while: For a query that has a value only during the fault, shows that its absence is a recovery.
        exists_while: Shows that an alert's subject is still there, so that the alert outlasts a gap in its values.
        explained_while: Show that another alert reports the cause. Meanwhile its alerts neither start nor end.
        lingers: Whether it outlasts its condition, so that the answers in its last message describe the time after it.
        rank: In its `group`, the alert with the lowest rank gives the message its subject.
        explained_by: The smallest planned shutdown that silences it.
        superseded_by: The rules that replace it, each with the labels that the two alerts must have in common.
        repeat_interval: How often its message is repeated, if not at the usual interval.
        metric_query: For a rule on a node's metric, the query that Prometheus evaluates instead of the metric's own.
        earlier_queries: The CRC-32 of each query that earlier releases have stored with an edited copy of the rule.
    """

    rule: AlertRule
    condition: str | Measure
    message: RuleMessage
    problems: tuple[ProblemKeys, ...]
    is_window_problem: bool = False
    names_node: bool = True
    is_about_storage: bool = False
    evidence: EvidenceSite = EvidenceSite.CLUSTER
    observed_while: str = ""
    exists_while: str = ""
    explained_while: tuple[str, ...] = ()
    lingers: bool = False
    group: MessageGroup | None = None
    rank: int = 0
    explained_by: PlannedOutage | None = None
    superseded_by: tuple[tuple[str, tuple[str, ...]], ...] = ()
    repeat_interval: str = ""
    metric_query: str = ""
    earlier_queries: tuple[str, ...] = ()

    @property
    def name(self) -> str:
        return self.rule.name
