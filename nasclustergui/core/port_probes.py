"""Which TCP ports of unknown services are probed, and how."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.probes import Endpoint

UNKNOWN_PROTOCOL_PROBE = "ports.responds"  # Takes `host` and `port`.
NO_PROBE_LABEL = "nasclustergui.probe"  # A container or service on which it is "false" is not probed.
MAX_PORT_PROBES = 120  # For each subsystem
_USUAL_TLS_PORTS = frozenset({443, 6443, 8443, 9443})

# These servers log each connection that does not log in, and they or fail2ban block a host that makes many.
_GUARDED_PROTOCOLS = {
    21: "FTP",
    22: "SSH",
    23: "Telnet",
    25: "SMTP",
    110: "POP3",
    143: "IMAP",
    465: "SMTP",
    587: "SMTP",
    993: "IMAP",
    995: "POP3",
    3306: "MySQL",
    3389: "RDP",
    5900: "VNC",
}


def reason_not_to_probe(*ports: int) -> str:
    """Return why a service must not be probed, or "". Pass the port that clients use and those that it leads to."""
    for port in ports:
        if port in _GUARDED_PROTOCOLS:
            text = _("{protocol} is not probed, since the server may block a host that connects without logging in.")
            return text.format(protocol=_GUARDED_PROTOCOLS[port])
    return ""


def opted_out_reason() -> str:
    return _("Probes are turned off with “{label}”.").format(label=NO_PROBE_LABEL)


def port_arguments(host: str, port: int, *related_ports: int) -> dict[str, Any]:
    """Return the arguments of the probe. `related_ports` lead to `port` or lie behind it, and may suggest TLS."""
    arguments = {"host": host, "port": port}
    return arguments if _USUAL_TLS_PORTS.isdisjoint((port, *related_ports)) else arguments | {"try_tls": True}


def limit_probes(endpoints: Sequence[Endpoint], limit: int = MAX_PORT_PROBES) -> list[Endpoint]:
    """Keep at most `limit` distinct probes: one of each endpoint, then a second one of each, and so on.

    Each endpoint starts at another position, so that the sample covers all nodes.
    """
    turns = sorted(
        ((position + index) % len(endpoint.probes), index, probe.key)
        for index, endpoint in enumerate(endpoints)
        for position, probe in enumerate(endpoint.probes)
    )
    kept = set(list(dict.fromkeys(key for _turn, _index, key in turns))[:limit])

    def trim(endpoint: Endpoint) -> Endpoint:
        probes = tuple(probe for probe in endpoint.probes if probe.key in kept)
        if len(probes) == len(endpoint.probes):
            return endpoint
        note = _("To limit the load, {count} of its {total} targets are probed.")
        note = note.format(count=len(probes), total=len(endpoint.probes))
        return replace(endpoint, probes=probes, unchecked_reason=join_sentences(endpoint.unchecked_reason, note))

    return [trim(endpoint) for endpoint in endpoints]
