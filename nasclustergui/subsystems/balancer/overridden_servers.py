"""Find servers whose address or port in the running HAProxy differs from the configuration.

This is caused by `set server … addr`, or by a server state file, whose ports override the configuration at every
reload.
"""

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.balancer.document import HaproxyConfig
from nasclustergui.subsystems.balancer.listeners import ANY_IPV4, canonical_ip, host_part
from nasclustergui.subsystems.balancer.model import BackendServer, BalancerState
from nasclustergui.subsystems.balancer.proxies import configured_servers


def overridden_servers(state: BalancerState, text: bytes) -> Iterator[tuple[str, BackendServer]]:
    """Yield ("balancer/server", server) pairs.

    Templates and disabled servers are skipped: they are meant to be set at runtime.
    """
    fixed = {
        (section.name, member.name)
        for section in HaproxyConfig(text).sections_of("listen", "backend")
        for member in configured_servers(section)
        if member.line.words[0] == "server" and "disabled" not in member.line.words
    }
    for balancer in state.balancers:
        for server in balancer.servers:
            if (balancer.name, server.name) in fixed and _differs(server.address, server.resolved_address):
                yield f"{balancer.name}/{server.name}", server


def state_file_advice() -> str:
    return _("A server state file overrides the configuration: remove the server's line from it, then reload HAProxy.")


def _differs(written: str, running: str) -> bool:
    """Compare two addresses.

    A host name may resolve to any address, and a missing or relative port is taken from the client.
    """
    written_port, running_port = (address.rpartition(":")[2] for address in (written, running))
    written_ip, running_ip = (canonical_ip(host_part(address)) for address in (written, running))
    if not written_port.isdecimal() or not running_port.isdecimal() or written_ip == ANY_IPV4:
        return False
    if ":" in host_part(written) and "[" not in written and canonical_ip(written.rpartition("@")[2]) == running_ip:
        return False  # an IPv6 address without a port
    return int(written_port) != int(running_port) or bool(written_ip and running_ip and written_ip != running_ip)
