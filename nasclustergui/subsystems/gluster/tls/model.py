"""Whether a node and a volume use TLS."""

from collections.abc import Mapping
from dataclasses import dataclass

from nasclustergui.core.gluster_switches import is_on

SECURE_ACCESS_FILE = "/var/lib/glusterd/secure-access"
TLS_OPTIONS = ("server.ssl", "client.ssl")
EXPIRY_WARNING_SECONDS = 30 * 86400
LOOPBACK = "127.0.0.1"  # The source of a node's connections to its own snapshot daemon


@dataclass(frozen=True)
class NodeTls:
    """The TLS settings of one node.

    Attributes:
        is_required: Whether it has `SECURE_ACCESS_FILE`, with which all connections to glusterd use TLS.
        expires_at: When its certificate expires, or None if it has none.
        fault: Why a handshake with its files would fail, or "".
    """

    is_required: bool = False
    expires_at: float | None = None
    fault: str = ""
    expires_soon: bool = False


def is_encrypted(options: Mapping[str, str]) -> bool:
    return all(is_on(options.get(name, "")) for name in TLS_OPTIONS)
