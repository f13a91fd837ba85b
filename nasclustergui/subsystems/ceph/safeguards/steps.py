"""The steps that give a node its port filter and its key for crash reports. All are safe to repeat."""

from collections.abc import Iterable, Iterator, Mapping

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step, in_parallel
from nasclustergui.core.postcondition import command_succeeds, unit_is_active, unit_is_enabled
from nasclustergui.core.resources import load_compact_script, resource_text
from nasclustergui.machines.files import replace_file_step, with_replace_file, write_files_step
from nasclustergui.machines.packages import install_step
from nasclustergui.machines.programs.catalog import CEPH_CRASH_FILTER
from nasclustergui.machines.programs.model import UNITS_DIR
from nasclustergui.machines.programs.steps import program_step
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.service_catalog import CEPH_TABLE
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.safeguards.model import NodeSafeguards, PortFilter
from nasclustergui.subsystems.ceph.safeguards.port_filter import cluster_filter, guarded_hosts, with_other_ports
from nasclustergui.subsystems.ceph.safeguards.rules import RULES_FILE, UNIT, format_rules

CRASH_KEYRING = "/etc/ceph/ceph.client.crash.keyring"
_TIMEOUT = 180.0
_LOAD_RULES = 'systemctl daemon-reload && systemctl enable -q "$1" && sync -f /etc && systemctl reload-or-restart "$1"'


def port_filter_steps(nodes: Mapping[str, NodeSafeguards], port_filter: PortFilter) -> tuple[Step, ...]:
    """Return the steps for those of the nodes that do not enforce this filter."""
    steps = (
        step
        for node, safeguards in nodes.items()
        if not safeguards.enforces(port_filter)
        for step in _node_filter_steps(node, safeguards, port_filter)
    )
    return in_parallel(_("Restrict Ceph's ports"), steps)


def exemption_steps(state: CephState, ports: Iterable[int]) -> tuple[Step, ...]:
    """Return the steps that open those of another server's ports that are in Ceph's range."""
    saved = cluster_filter(state)
    if saved is None or (wanted := with_other_ports(saved, ports)) == saved:
        return ()
    return port_filter_steps({host.node: host.safeguards for host in guarded_hosts(state.hosts)}, wanted)


def _node_filter_steps(node: str, safeguards: NodeSafeguards, port_filter: PortFilter) -> Iterator[Step]:
    if not safeguards.has_nft:
        yield install_step(node, ["nftables"])
    title = _("Write {path}").format(path=RULES_FILE)
    rules = format_rules(port_filter)
    yield replace_file_step(node, title, RULES_FILE, rules, validate=("nft", "--check", "--file"), can_undo=False)
    yield from load_filter_steps(node)


def load_filter_steps(node: str) -> Iterator[Step]:
    """Load the saved rules: now, before the network comes up, and whenever nftables.service has flushed them."""
    units = {
        f"{UNITS_DIR}/{UNIT}": resource_text("ceph", UNIT),
        f"{UNITS_DIR}/nftables.service.d/nascluster-ceph-filter.conf": resource_text("ceph", "nftables_drop_in.conf"),
    }
    yield write_files_step(node, _("Install the systemd units"), units)
    is_loaded = command_succeeds(_("The nftables rules are loaded"), Command(("nft", f"list table {CEPH_TABLE}")))
    step = Step(_("Restrict Ceph's ports"), node, shell(_LOAD_RULES, UNIT, timeout=_TIMEOUT), driver="nodes")
    yield step.with_postconditions(is_loaded, unit_is_enabled(UNIT))


def crash_report_steps(node: str) -> Iterator[Step]:
    """The key comes last, because it marks the node as done."""
    yield program_step(CEPH_CRASH_FILTER, node)
    script = with_replace_file(load_compact_script("ceph", "install_crash_key.sh"))
    login = shell("runuser -u ceph -- ceph --name=client.crash --connect-timeout=60 fsid", timeout=_TIMEOUT)
    step = Step(_("Install the key of ceph-crash"), node, shell(script, CRASH_KEYRING, timeout=_TIMEOUT), "nodes")
    yield step.with_postconditions(command_succeeds(_("Ceph accepts the key"), login), unit_is_active("ceph-crash"))
