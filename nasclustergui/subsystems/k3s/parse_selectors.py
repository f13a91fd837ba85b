"""Convert the API's selectors and scheduling rules."""

from collections.abc import Iterable, Mapping
from typing import Any

from nasclustergui.subsystems.k3s.selectors import (
    Placement,
    Requirement,
    Selector,
    SelectorOperator,
    SpreadConstraint,
    Taint,
    Toleration,
)

HOSTNAME_LABEL = "kubernetes.io/hostname"
_REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"
_UNREACHABLE = Taint("node.kubernetes.io/unreachable", effect="NoExecute")
# Every pod gets tolerations for these, which only delay its eviction from a failed node.
_FAILED_NODE_TAINTS = ("node.kubernetes.io/not-ready", _UNREACHABLE.name)


def parse_selector(raw: Mapping[str, Any]) -> Selector:
    """Parse a label selector or a node selector term."""
    expressions = [*(raw.get("matchExpressions") or ()), *(raw.get("matchFields") or ())]
    requirements = [
        Requirement(label, SelectorOperator.IN, (value,)) for label, value in (raw.get("matchLabels") or {}).items()
    ]
    requirements += (
        Requirement(item["key"], SelectorOperator(item["operator"]), tuple(item.get("values") or ()))
        for item in expressions
    )
    return Selector(tuple(requirements))


def parse_placement(spec: Mapping[str, Any]) -> Placement:
    """Parse a pod's hard scheduling rules."""
    affinity = spec.get("affinity", {})
    node_terms = affinity.get("nodeAffinity", {}).get(_REQUIRED, {}).get("nodeSelectorTerms") or []
    if node_labels := spec.get("nodeSelector"):
        node_terms = [{**term, "matchLabels": node_labels} for term in node_terms or [{}]]
    anti_terms = affinity.get("podAntiAffinity", {}).get(_REQUIRED, ())
    per_node_terms = [
        term
        for term in anti_terms
        if term.keys() == {"topologyKey", "labelSelector"} and term["topologyKey"] == HOSTNAME_LABEL
    ]
    has_pod_affinity = _REQUIRED in affinity.get("podAffinity", {})
    ports = (port for container in spec["containers"] for port in container.get("ports", ()))
    tolerations = spec.get("tolerations", ())
    return Placement(
        node_affinity=tuple(map(parse_selector, node_terms)),
        tolerations=tuple(
            _parse_toleration(item) for item in tolerations if item.get("key") not in _FAILED_NODE_TAINTS
        ),
        anti_affinity=tuple(parse_selector(term["labelSelector"]) for term in per_node_terms),
        host_ports=tuple(port["hostPort"] for port in ports if port.get("hostPort")),
        spread_constraints=_parse_spread(spec.get("topologySpreadConstraints", ())),
        stays_on_failed_node=_stays_on_failed_node(tolerations),
        has_unevaluated_rules=has_pod_affinity or len(per_node_terms) < len(anti_terms),
    )


def _parse_toleration(raw: Mapping[str, Any]) -> Toleration:
    return Toleration(
        name=raw.get("key", ""),
        value=None if raw.get("operator") == "Exists" else raw.get("value", ""),
        effect=raw.get("effect", ""),
    )


def _stays_on_failed_node(tolerations: Iterable[Mapping[str, Any]]) -> bool:
    """Return whether the pod tolerates an unreachable node indefinitely. The first matching toleration decides."""
    first = next((item for item in tolerations if _parse_toleration(item).tolerates(_UNREACHABLE)), None)
    return first is not None and "tolerationSeconds" not in first


def _parse_spread(constraints: Iterable[Mapping[str, Any]]) -> tuple[SpreadConstraint, ...]:
    """Return the hard constraints in which a cordoned or failed node still counts."""
    return tuple(
        SpreadConstraint(item["topologyKey"], item["maxSkew"], parse_selector(item["labelSelector"]))
        for item in constraints
        if item["whenUnsatisfiable"] == "DoNotSchedule"
        and item.get("labelSelector")
        and item.get("nodeTaintsPolicy") != "Honor"
    )
