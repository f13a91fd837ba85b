"""Use a series' labels to find the node it describes and to distinguish it from that node's other series."""

import json
import re
from collections import Counter
from collections.abc import Mapping, Sequence
from typing import NamedTuple
from urllib.parse import parse_qsl, quote, urlencode

from nasclustergui.subsystems.monitoring.metrics import NODE_LABEL
from nasclustergui.subsystems.monitoring.model import NODE_EXPORTER, PORTS, Labels

_LOCAL_HOSTS = frozenset({"localhost", "localhost.localdomain", "127.0.0.1", "127.0.1.1", "0.0.0.0", "::1", "::", ""})
_IP_ADDRESS = re.compile(r"[\d.]+|.*:.*")
_RULE_LABELS = frozenset({"__name__", "alertname", "alertstate", "severity"})


class SeriesIdentity(NamedTuple):
    """The identity of an alert: its subject (usually a node) and the labels that distinguish it within that
    subject.
    """

    subject: str
    labels: Labels = ()


def node_of(labels: Mapping[str, str], hosts: Mapping[str, str], server_node: str) -> str:
    """Return the profile node that a series describes, or "".

    Args:
        labels: The labels of the series.
        hosts: Maps addresses and host names to nodes.
        server_node: The node whose Prometheus was queried. Loopback addresses refer to it.
    """
    if named := _find_node(labels.get(NODE_LABEL, ""), hosts):
        return named
    host, _port = _split_instance(labels.get("instance", ""))
    return server_node if host in _LOCAL_HOSTS else _find_node(host, hosts)


def _split_instance(instance: str) -> tuple[str, str]:
    """Return host and port. Relabelling often removes the port."""
    if match := re.fullmatch(r"\[(.*)\](?::(\d+))?", instance) or re.fullmatch(r"([^:]*):(\d+)", instance):
        return match[1], match[2] or ""
    return instance, ""


def _find_node(host: str, hosts: Mapping[str, str]) -> str:
    """Look up a host. Names match with or without their domain, unless that is ambiguous or the domains differ."""
    if host in hosts:
        return hosts[host]
    if not host or _IP_ADDRESS.fullmatch(host):
        return ""
    short_name, domain = _split_name(host)
    domains: dict[str, set[str]] = {}
    for known, node in hosts.items():
        known_name, known_domain = _split_name(known)
        if known_name == short_name and not _IP_ADDRESS.fullmatch(known):
            domains.setdefault(node, set()).update(filter(None, [known_domain]))
    nodes = [node for node, known_domains in domains.items() if domain in known_domains]
    nodes = nodes or [node for node, known_domains in domains.items() if not domain or not known_domains]
    return nodes[0] if len(nodes) == 1 else ""


def _split_name(host: str) -> tuple[str, str]:
    short_name, _dot, domain = host.lower().rstrip(".").partition(".")
    return short_name, domain


def identify_series(
    label_sets: Sequence[Mapping[str, str]], hosts: Mapping[str, str], server_node: str
) -> list[SeriesIdentity]:
    """Return one distinct identity for each series of a rule, in the same order."""
    identities = [_identify(labels, hosts, server_node) for labels in label_sets]
    counts = Counter(identities)
    return [
        series
        if counts[series] == 1
        else SeriesIdentity(series.subject, _labels_without(labels, {"alertname", NODE_LABEL}))
        for series, labels in zip(identities, label_sets, strict=True)
    ]


def _identify(labels: Mapping[str, str], hosts: Mapping[str, str], server_node: str) -> SeriesIdentity:
    instance = labels.get("instance", "")
    node = node_of(labels, hosts, server_node if instance else "")
    implied = set(_RULE_LABELS)
    if _find_node(labels.get(NODE_LABEL, ""), hosts):
        implied.add(NODE_LABEL)
    if not node or _split_instance(instance)[1] in ("", str(PORTS[NODE_EXPORTER])):
        implied |= {"instance", "job"}
    return SeriesIdentity(node or instance, _labels_without(labels, implied))


def _labels_without(labels: Mapping[str, str], names: set[str]) -> Labels:
    return tuple(sorted((name, value) for name, value in labels.items() if name not in names))


def describe_series(subject: str, labels: Labels) -> str:
    """Format a series for display, such as node2 {disk="sda"}."""
    pairs = ", ".join(f"{name}={json.dumps(value, ensure_ascii=False)}" for name, value in labels)
    return f"{subject} {{{pairs}}}".strip() if labels else subject


def problem_key_suffix(labels: Labels) -> str:
    """Encode labels as the last part of a problem's key. The braces keep "sda" from being a prefix of "sdaa"."""
    return f"/{{{urlencode(labels, quote_via=quote)}}}" if labels else ""


def labels_of_problem_key(key: str) -> Labels:
    """Decode what `problem_key_suffix` appended."""
    match = re.search(r"/\{([^/]*)\}$", key)
    return tuple(parse_qsl(match[1])) if match else ()
