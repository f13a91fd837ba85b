"""Label selectors, taints and tolerations, matched as Kubernetes matches them."""

from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.stored import stored_as

NODE_NAME_FIELD = "metadata.name"


class SelectorOperator(StrEnum):
    IN = "In"
    NOT_IN = "NotIn"
    EXISTS = "Exists"
    DOES_NOT_EXIST = "DoesNotExist"
    GREATER = "Gt"
    LESS = "Lt"


@dataclass(frozen=True)
class Requirement:
    label: str
    operator: SelectorOperator
    values: tuple[str, ...] = ()

    def matches(self, labels: Mapping[str, str]) -> bool:
        value = labels.get(self.label)
        match self.operator:
            case SelectorOperator.IN:
                return value in self.values
            case SelectorOperator.NOT_IN:
                return value not in self.values
            case SelectorOperator.EXISTS:
                return value is not None
            case SelectorOperator.DOES_NOT_EXIST:
                return value is None
        try:
            difference = int(value or "") - int(self.values[0])
        except ValueError, IndexError:
            return False
        return difference > 0 if self.operator is SelectorOperator.GREATER else difference < 0


@dataclass(frozen=True)
class Selector:
    """Matches labels that meet all requirements. Without requirements, it matches everything."""

    requirements: tuple[Requirement, ...] = ()

    @property
    def exact_labels(self) -> list[tuple[str, str]]:
        """The labels and values that every match has."""
        return [
            (requirement.label, requirement.values[0])
            for requirement in self.requirements
            if requirement.operator is SelectorOperator.IN and len(requirement.values) == 1
        ]

    def matches(self, labels: Mapping[str, str]) -> bool:
        return all(requirement.matches(labels) for requirement in self.requirements)

    def matches_node(self, name: str, labels: Mapping[str, str]) -> bool:
        return self.matches({**labels, NODE_NAME_FIELD: name})


@dataclass(frozen=True)
class Taint:
    name: str
    value: str = ""
    effect: str = "NoSchedule"


@dataclass(frozen=True)
class Toleration:
    """An empty name or effect, and a value of None, match any."""

    name: str = ""
    value: str | None = None
    effect: str = ""

    def tolerates(self, taint: Taint) -> bool:
        return self.name in ("", taint.name) and self.effect in ("", taint.effect) and self.value in (None, taint.value)


@dataclass(frozen=True)
class SpreadConstraint:
    """Limits how unevenly the selected pods are spread over the values of a node label."""

    topology_label: str
    max_skew: int
    selector: Selector


@stored_as(spread_constraints="spread", has_unevaluated_rules="has_other_rules")
@dataclass(frozen=True)
class Placement:
    """A pod's hard scheduling rules.

    Attributes:
        node_affinity: If there are any, a node must match one. The pod's node selector is part of each.
        anti_affinity: Selects the pods of its namespace with which it does not share a node.
        has_unevaluated_rules: Whether it has rules that are not evaluated, such as pod affinity.
        stays_on_failed_node: Whether it tolerates an unreachable node without a time limit.
    """

    node_affinity: tuple[Selector, ...] = ()
    tolerations: tuple[Toleration, ...] = ()
    anti_affinity: tuple[Selector, ...] = ()
    host_ports: tuple[int, ...] = ()
    spread_constraints: tuple[SpreadConstraint, ...] = ()
    has_unevaluated_rules: bool = False
    stays_on_failed_node: bool = False

    def tolerates(self, taint: Taint) -> bool:
        return any(toleration.tolerates(taint) for toleration in self.tolerations)
