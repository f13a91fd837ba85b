"""Ceph's part of the plan that removes a node. A later run plans only what is left. No I/O."""

from collections.abc import Iterator

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Risk, Step
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.files import files_deleted_postcondition
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystem.lifecycle import concatenate_steps
from nasclustergui.subsystems.ceph.commands import STEP_TIMEOUT
from nasclustergui.subsystems.ceph.node_removal.daemons import manager_steps, monitor_steps
from nasclustergui.subsystems.ceph.node_removal.disks import disk_steps
from nasclustergui.subsystems.ceph.node_removal.model import CephRemovalFacts
from nasclustergui.subsystems.ceph.safeguards.rules import RULES_FILE, UNIT
from nasclustergui.subsystems.ceph.setup.model import ADMIN_KEYRING, CONFIGURATION_FILE
from nasclustergui.subsystems.ceph.steps import ceph_step


def removal_steps(facts: CephRemovalFacts) -> LifecycleSteps:
    """Return the steps, or the first obstacle."""
    name = _name_in_ceph(facts)
    title = _("Remove the CRUSH host {name}").format(name=name)
    bucket = ceph_step(facts.state, title, ("osd", "crush", "rm", name), risk=Risk.CAUTION)
    try:
        parts = [disk_steps(facts), LifecycleSteps((bucket,)), monitor_steps(facts), manager_steps(facts, name)]
    except InvalidInput as error:
        return LifecycleSteps(blockers=(Problem("ceph/leave", Severity.CRITICAL, str(error), error.hint),))
    return concatenate_steps([*parts, LifecycleSteps(final_steps=tuple(_cleanup_steps(facts)))])


def _name_in_ceph(facts: CephRemovalFacts) -> str:
    state = facts.state
    names = (
        *(osd.host for osd in state.osds if osd.node == facts.node),
        *(host.hostname.partition(".")[0] for host in state.hosts if host.node == facts.node),
        *(monitor.name for monitor in state.monitors if monitor.node == facts.node),
    )
    return next(filter(None, names), facts.node)


def _cleanup_steps(facts: CephRemovalFacts) -> Iterator[Step]:
    if facts.node in facts.configurations:
        command = shell(load_compact_script("ceph", "forget_cluster.sh"), UNIT, RULES_FILE, timeout=STEP_TIMEOUT)
        title = _("Delete Ceph's keys and configuration from {node}").format(node=facts.node)
        step = Step(title, facts.node, command, driver="nodes", risk=Risk.CAUTION)
        yield step.with_postconditions(files_deleted_postcondition(ADMIN_KEYRING, CONFIGURATION_FILE))
