"""The timer that renews the cluster's DNS records, which a Windows server with scavenging would otherwise delete."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from functools import partial

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.plan import SHOW_STDIN, Step, in_parallel
from nasclustergui.machines.programs.catalog import DNS_RENEWAL
from nasclustergui.machines.programs.model import InstalledProgram
from nasclustergui.machines.programs.steps import program_step, removal_step
from nasclustergui.machines.scripts import run_tagged_script
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystem.desired import NeedCause, NodeNeed
from nasclustergui.subsystems.share.config.domain import computer_account, is_active_directory_member
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import ShareState

_TIMER = "nascluster-dns.timer"
_PRINT_UNRENEWED_ADDRESSES = """systemctl -q is-enabled "$1" 2>/dev/null ||
  timeout 10 getent -s dns ahosts "$2." | awk '{ print "@address", $1 }'
echo @end"""


def dns_renewal_steps(nodes: Iterable[str]) -> tuple[Step, ...]:
    """Return the steps for these CTDB nodes. They are safe to repeat."""
    title = _("Install the timer that renews the DNS records")
    start_title = _("Start and enable {unit}").format(unit=_TIMER)
    steps = []
    for node in nodes:
        steps.append(replace(program_step(DNS_RENEWAL, node, title), driver_args=SHOW_STDIN))
        steps.append(unit_step(node, start_title, UnitVerb.ENABLE_AND_RESTART, _TIMER))
    return in_parallel(title, steps)


def dns_renewal_removal_step(node: str) -> Step:
    return removal_step(InstalledProgram(DNS_RENEWAL, node, DNS_RENEWAL.version))


def read_dns_renewal_needs(state: ShareState, nodes: Nodes, job: Job) -> Iterator[NodeNeed]:
    """Yield a need for each member without the timer, if the cluster's name resolves to its floating addresses."""

    def read_addresses(member: ShareNode, job: Job) -> list[str]:
        name = computer_account(member).dns_name
        return run_tagged_script(nodes[member.name], job, _PRINT_UNRENEWED_ADDRESSES, _TIMER, name).get("address", [])

    members = (node for node in state.clustered_nodes if not node.error and is_active_directory_member(node))
    tasks = {member.name: partial(read_addresses, member) for member in members}
    if not tasks:
        return
    floating = set(state.general_addresses)
    for node, addresses in gather_or_raise(tasks, job).items():
        if addresses and floating.issuperset(addresses):
            yield NodeNeed(
                key=f"share/dns-renewal/{node}",
                title=DNS_RENEWAL.label,
                node=node,
                cause=NeedCause.NEW_NODE,
                steps=dns_renewal_steps([node]),
            )
