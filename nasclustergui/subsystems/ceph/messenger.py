"""The contact probe of daemons that speak Ceph's own protocol."""

from collections.abc import Sequence
from typing import Any

from nasclustergui.core.i18n import _
from nasclustergui.core.probes import Probe
from nasclustergui.subsystems.ceph.model import Listener

MESSENGER_PROBE = "ceph.messenger"


def messenger_probes(daemon: str, node: str, listeners: Sequence[Listener], **options: Any) -> list[Probe]:
    """Return a probe for each IP address of a daemon. It covers the ports of both versions of the protocol."""
    ports: dict[str, list[int]] = {}
    for listener in listeners:
        ports.setdefault(listener.host, []).append(listener.port)
    return [
        Probe(
            MESSENGER_PROBE,
            _("Ceph daemon {name}").format(name=daemon),
            {"host": host, "port": port, "other_ports": other_ports},
            node=node,
            service="ceph",
            advice=_("Check the log of {name}, then restart it.").format(name=daemon),
            **options,
        )
        for host, (port, *other_ports) in ports.items()
    ]
