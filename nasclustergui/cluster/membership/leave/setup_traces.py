"""Take back what the setup has done for a leaving node: its marks, and its rules in the other nodes' firewalls."""

from collections.abc import Mapping, Sequence
from functools import partial

from nasclustergui.cluster.setup.checks.ownership import OWNER_FILE
from nasclustergui.cluster.setup.model import COMPLETED_FILE
from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.plan import Step
from nasclustergui.core.ports import PortRule
from nasclustergui.machines.files import files_deleted_postcondition
from nasclustergui.machines.firewall.addresses import revoke_sources_steps
from nasclustergui.machines.firewall.facts import read_firewalls, read_source_addresses, read_workstation_addresses
from nasclustergui.session.session import Session
from nasclustergui.subsystem import LifecycleSteps

_IS_MARKED = Command(("test", "-e", OWNER_FILE), read_only=True, include_in_recording=False)


def read_setup_reversal(
    session: Session, node: str, planned_rules: Mapping[str, Sequence[PortRule]], job: Job
) -> LifecycleSteps:
    """Return no steps for a cluster that the setup has not created. Afterwards, the machine can be added again.

    `planned_rules` are those that the removal itself adds, by node.
    """
    nodes = session.nodes
    results = gather_outcomes({name: partial(nodes[name].run, _IS_MARKED) for name in nodes}, job)
    marked = [name for name, result in results.items() if not isinstance(result, NasError) and not result.status]
    members = {name: nodes[name] for name in marked if name != node}
    if not members:
        return LifecycleSteps()
    addresses = read_source_addresses({name: nodes[name] for name in nodes}, job)
    in_use = read_workstation_addresses(next(iter(members.values())), job)
    unused = set(addresses.pop(node, ())).difference(in_use, *addresses.values())
    firewalls = read_firewalls(members, job)
    steps: list[Step] = []
    for name, firewall in firewalls.items():
        steps += revoke_sources_steps(name, firewall, unused, planned_rules.get(name, ()))
    if node in marked:
        command = Command(("rm", "-f", "--", COMPLETED_FILE, OWNER_FILE))
        step = Step(_("Delete the setup's marks from {node}").format(node=node), node, command, driver="nodes")
        steps.append(step.with_postconditions(files_deleted_postcondition(COMPLETED_FILE, OWNER_FILE)))
    return LifecycleSteps(final_steps=tuple(steps))
