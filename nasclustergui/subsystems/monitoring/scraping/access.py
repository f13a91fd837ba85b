"""Restrict the managed Prometheus servers to the cluster's nodes, with systemd's IP filter."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.drift import Drift
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import SHOW_STDIN, Consequence, Step
from nasclustergui.core.ports import PortRule
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.resources import resource_text
from nasclustergui.machines.files import (
    NO_BACKUP,
    replace_file_command,
)
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import DAEMON_RELOAD
from nasclustergui.subsystems.monitoring.model import ALERTMANAGER, MonitoringState
from nasclustergui.subsystems.monitoring.scraping.read import ACCESS_FILE

# systemd ignores the filter if the kernel or the container does not support it.
_NOTE_IF_UNSUPPORTED = """cat || exit
systemd-run --quiet --wait --collect -p IPAddressDeny=any bash -c "! echo 2>/dev/null >/dev/udp/127.0.0.2/9" >&2 ||
  echo "# Not enforced"
"""
_IS_LOADED = "systemctl show -p IPAddressDeny prometheus | grep -qF 0.0.0.0/0"


def parse_allowed_sources(text: str) -> tuple[str, ...]:
    """Parse IP addresses and networks that are separated by commas or spaces. Raises InvalidInput."""
    try:
        openings = PortRule(sources=tuple(text.replace(",", " ").split())).traffic_per_source()
    except InvalidInput as error:
        raise InvalidInput(str(error), field="allow") from error
    return tuple(sorted({opening.source_text for opening in openings if opening.source}))


def current_allowed_sources(state: MonitoringState) -> tuple[str, ...]:
    """Return what is allowed besides the nodes. The central node decides, since no setup runs without it."""
    nodes = sorted(
        state.nodes, key=lambda node: (not node.is_central, not node.component(ALERTMANAGER).is_managed_by_app)
    )
    return next(
        (
            node.scraping_facts.allowed_sources
            for node in nodes
            if node.scraping_facts and node.scraping_facts.allowed_node_addresses
        ),
        (),
    )


def allowlist_steps(
    state: MonitoringState, servers: Collection[str], sources: Sequence[str], *, leaving_node: str = ""
) -> Iterator[Step]:
    """Yield a step for each reachable node of `servers` whose allowlist differs."""
    addresses = _node_addresses(state, leaving_node)
    for node in state.nodes:
        if node.node not in servers or node.node == leaving_node or node.unreachable or node.scraping_facts is None:
            continue
        facts = node.scraping_facts
        if (facts.allowed_node_addresses, facts.allowed_sources) != (addresses, tuple(sources)):
            allowed = {*facts.allowed_node_addresses, *facts.allowed_sources}
            widens_filter = bool(allowed) and not allowed.issuperset((*addresses, *sources))
            yield _restrict_step(node.node, addresses, sources, restart=widens_filter)


def allowlist_consequence(sources: Sequence[str]) -> Consequence:
    if sources:
        title = _("Port 9090 is open to the nodes and to {sources}").format(sources=", ".join(sources))
        return Consequence(Severity.WARN, title, _("These hosts can read all metrics without a login."))
    text = _("Prometheus can neither be queried from other addresses nor scrape them, unless you allow them.")
    return Consequence(Severity.INFO, _("Port 9090 is restricted to the cluster's nodes"), text)


def allowlist_drift(state: MonitoringState) -> Iterator[Drift]:
    for node in state.nodes:
        if node.scraping_facts and not node.scraping_facts.supports_ip_filter:
            yield Drift(
                key=f"monitoring/access/{node.node}",
                setting=_("Access to Prometheus"),
                node=node.node,
                desired_value=_("as configured"),
                running_value=_("not restricted"),
                explanation=_("systemd cannot filter IP addresses on this node. Restrict port 9090 with a firewall."),
            )


def _node_addresses(state: MonitoringState, leaving: str) -> tuple[str, ...]:
    """Return the nodes' addresses. While those of one node are unknown, no address loses its access."""
    staying = [node.scraping_facts for node in state.nodes if node.node != leaving]
    addresses = {address for facts in staying if facts for address in facts.addresses}
    if None in staying:
        addresses.update(address for facts in staying if facts for address in facts.allowed_node_addresses)
    return tuple(sorted(addresses))


def _restrict_step(node: str, addresses: Sequence[str], sources: Sequence[str], *, restart: bool) -> Step:
    text = (
        f"# Nodes: {' '.join(addresses)}\n# Others: {' '.join(sources)}\n"
        f"[Service]\nIPAddressDeny=any\nIPAddressAllow=localhost {' '.join((*addresses, *sources))}\n"
    )
    title = _("Restrict the access to Prometheus")
    reload = replace(DAEMON_RELOAD, timeout=120.0)
    if restart:
        title = _("Restart Prometheus with the new IP filter")
        reload = replace(reload, argv=("bash", "-c", resource_text("monitoring", "replace_ip_filter.sh")))
    command = replace_file_command(
        ACCESS_FILE, text, filter_argv=shell(_NOTE_IF_UNSUPPORTED).argv, reload=reload, backup_suffix=NO_BACKUP
    )
    step = Step(title, node, command, driver="nodes", driver_args=SHOW_STDIN)
    return step.with_postconditions(command_succeeds(_("systemd has loaded the IP filter"), shell(_IS_LOADED)))
