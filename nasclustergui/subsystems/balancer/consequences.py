"""The consequences of a new HAProxy configuration for clients, and the checks that run before any node is
contacted.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence
from nasclustergui.core.units import format_count
from nasclustergui.machines.service_catalog import SMB_PORT
from nasclustergui.subsystems.balancer.config_diff import diff_lines
from nasclustergui.subsystems.balancer.document import HaproxyConfig
from nasclustergui.subsystems.balancer.listeners import (
    Listener,
    configured_listeners,
    first_overlap,
    non_haproxy_listeners,
)
from nasclustergui.subsystems.balancer.model import BalancerState
from nasclustergui.subsystems.balancer.presets import smb_locks_warning
from nasclustergui.subsystems.balancer.proxies import parse_balancers

MAX_SHOWN_LINES = 200  # of a diff


def _added_listeners(old: bytes, new: bytes) -> list[Listener]:
    before = {(listener, listener.owner) for listener in configured_listeners(old)}
    return [listener for listener in configured_listeners(new) if (listener, listener.owner) not in before]


def require_free_ports(state: BalancerState, old: bytes, new: bytes) -> None:
    """Raise InvalidInput if another process listens on a newly bound address.

    The nodes check again before the reload.
    """
    added = _added_listeners(old, new)
    foreign = non_haproxy_listeners(state) if added else []
    for listener in added:
        if other := first_overlap(listener, foreign):
            text = _("Another process is listening on {address} on {node}.").format(
                address=listener.raw_address, node=other.owner
            )
            hint = _("Choose another port, or bind that process to the node's own address. Identify it with: ss -ltnp")
            raise InvalidInput(text, hint=hint, field="binds")


def shared_port_warnings(old: bytes, new: bytes) -> Iterator[Consequence]:
    """Warn of overlapping binds. HAProxy uses SO_REUSEPORT, so it silently accepts two frontends on one port."""
    by_port: dict[int, list[Listener]] = defaultdict(list)
    ranges: list[Listener] = []
    for listener in configured_listeners(new):
        if len(listener.ports) == 1:
            by_port[listener.ports.start].append(listener)
        else:
            ranges.append(listener)
    for listener in _added_listeners(old, new):
        candidates = [*ranges, *(other for port in listener.ports for other in by_port.get(port, ()))]
        if other := first_overlap(listener, (other for other in candidates if other.owner != listener.owner)):
            title = _("{address} overlaps {other} of {balancer}")
            title = title.format(address=listener.raw_address, other=other.raw_address, balancer=other.owner)
            yield Consequence(Severity.WARN, title, _("Clients of one load balancer may end up at the other."))


def smb_warnings(old: bytes, new: bytes) -> Iterator[Consequence]:
    """Warn of load balancers that start to send SMB clients to more than one server."""
    for name in sorted(_multi_server_smb_balancers(new) - _multi_server_smb_balancers(old)):
        title = _("{balancer} distributes SMB clients across several servers").format(balancer=name)
        yield Consequence(Severity.WARN, title, smb_locks_warning())


def _multi_server_smb_balancers(raw: bytes) -> set[str]:
    return {
        balancer.name
        for balancer in parse_balancers(raw)
        if sum(server.address.endswith(f":{SMB_PORT}") and not server.backup for server in balancer.servers) > 1
    }


def describe_changed_lines(old: bytes, new: bytes) -> Iterator[Consequence]:
    changed = [
        line for line in diff_lines(old, new, old_name="", new_name="")[2:] if line[0] in "+-" and line[1:].strip()
    ]
    if not changed:
        return
    title = ngettext("{n} line of haproxy.cfg changes", "{n} lines of haproxy.cfg change", len(changed))
    shown = changed[:MAX_SHOWN_LINES]
    if hidden := len(changed) - len(shown):
        shown.append(ngettext("… and {n} more line", "… and {n} more lines", hidden).format(n=format_count(hidden)))
    yield Consequence(Severity.INFO, title.format(n=format_count(len(changed))), "\n".join(shown), is_diff_excerpt=True)


def added_certificates(old: bytes, new: bytes) -> list[str]:
    """Return the certificate files that only the new configuration refers to."""
    return sorted(set(_certificate_paths(new)) - set(_certificate_paths(old)))


def _certificate_paths(raw: bytes) -> Iterable[str]:
    binds = (line for line in HaproxyConfig(raw).active_lines if line.words[0] == "bind")
    return (path for line in binds for word, path in zip(line.words, line.words[1:], strict=False) if word == "crt")
