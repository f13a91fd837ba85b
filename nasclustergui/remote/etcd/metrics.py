"""Reads an etcd member's `/metrics`, which it serves over HTTP on its client port."""

import re
from contextlib import closing
from http.client import HTTPConnection, HTTPException, HTTPSConnection

from nasclustergui.core.errors import StoreError
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.remote.etcd.endpoint import parse_endpoint
from nasclustergui.remote.etcd.tls import load_tls

TIMEOUT = 5.0  # In seconds.
MAX_RESPONSE_BYTES = 16 << 20
_ACTIVE_PEER = re.compile(r'^etcd_network_active_peers\{[^}]*Remote="([0-9a-f]+)"[^}]*\} (\S+)$', re.MULTILINE)


def active_peers(profile: EtcdProfile, url: str) -> frozenset[int]:
    """Return the IDs of the peers that the member at this client URL is connected to.

    Raises StoreError or InvalidInput.
    """
    return parse_active_peers(_read_metrics(profile, url))


def parse_active_peers(metrics: str) -> frozenset[int]:
    """Parse the connected peers.

    The gauge counts connects minus disconnects, so any positive value is a connection.
    """
    return frozenset(int(peer, 16) for peer, value in _ACTIVE_PEER.findall(metrics) if float(value) > 0)


def _read_metrics(profile: EtcdProfile, url: str) -> str:
    endpoint = parse_endpoint(url, default_tls=bool(profile.ca or profile.cert))
    connection = HTTPConnection(endpoint.host, endpoint.port, timeout=TIMEOUT)
    if endpoint.tls:
        context = load_tls(profile).context
        context.set_alpn_protocols(["http/1.1"])
        connection = HTTPSConnection(endpoint.host, endpoint.port, timeout=TIMEOUT, context=context)
    try:
        with closing(connection):
            connection.request("GET", "/metrics")
            response = connection.getresponse()
            body = response.read(MAX_RESPONSE_BYTES).decode("utf-8", "replace")
    except (OSError, HTTPException) as error:
        raise _unreadable(endpoint.url, str(error)) from error
    if response.status != 200 or "etcd_server_has_leader" not in body:
        raise _unreadable(endpoint.url, f"HTTP {response.status}")
    return body


def _unreadable(url: str, reason: str) -> StoreError:
    return StoreError(_("{url}/metrics cannot be read: {reason}").format(url=url, reason=reason))
