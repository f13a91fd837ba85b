"""Restore the log collection on a rebuilt node. See docs/design/rebuild.md."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence
from nasclustergui.machines.service_catalog import RSYSLOG, ServiceNodes
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.rebuild import RebuildStage, RebuildSteps, RebuildTarget, rebuild_obstacle
from nasclustergui.subsystems.logs.collect.model import DEFAULT_RETENTION_DAYS, LogCollectionState, address_of
from nasclustergui.subsystems.logs.collect.plans import plan_collect
from nasclustergui.subsystems.logs.collect.read import read_log_collection
from nasclustergui.subsystems.logs.loki_setup.lifecycle import read_sender_steps
from nasclustergui.subsystems.logs.loki_setup.read import read_loki_setup


def read_rebuild_steps(cluster: Cluster, target: RebuildTarget, job: Job) -> RebuildSteps:
    state = read_log_collection(cluster.nodes, job)
    for name, error in state.node_errors:
        if name in target.addresses:
            raise error
    parts = [collection_steps(state, target), *_promtail_steps(state, target)]
    if any(setup.has_managed_loki_or_alloy for setup in state.setups):
        parts.append(_read_loki_steps(cluster, target, job))
    return RebuildSteps.combine(RebuildStage.MONITORING, parts)


def _left_out(title: str, *advice: str) -> RebuildSteps:
    return RebuildSteps(left_out=(rebuild_obstacle("logs", title, *advice),))


def collection_steps(state: LogCollectionState, target: RebuildTarget) -> RebuildSteps:
    """Make the machine a sender, or the collector if the survivors send to the former node."""
    machine = target.machine.name
    state = replace(
        state,
        setups=tuple(setup for setup in state.setups if setup.role or setup.node == machine),
        node_errors=tuple((name, error) for name, error in state.node_errors if name in target.unreachable),
    )
    if len(state.setups) == 1:
        return RebuildSteps()
    lost_address = next(filter(target.former.is_known_as, (setup.collector_address for setup in state.setups)), "")
    if state.collector is None and not lost_address:
        title = _("The logs of {node} are not collected.").format(node=machine)
        return _left_out(title, _("No responding node collects logs. Set up the log collection again."))
    collector = state.collector.node if state.collector else machine
    address = target.new_host(lost_address) if lost_address and collector == machine else address_of(state, collector)
    days = state.collector.retention_days if state.collector else DEFAULT_RETENTION_DAYS
    try:
        plan = plan_collect(state, collector, address, days, cluster="")
    except AlreadyInEffect:
        return RebuildSteps()
    warnings = [consequence for consequence in plan.consequences if consequence.severity >= Severity.WARN]
    if state.collector is None:
        title = _("The logs that {node} collected are lost").format(node=target.former.name)
        text = _("The other nodes keep their own logs. The retention is reset to {n} days.").format(n=days)
        warnings.append(Consequence(Severity.WARN, title, text))
    return RebuildSteps(
        services=(ServiceNodes(RSYSLOG, tuple(setup.node for setup in state.setups)),),
        steps=plan.steps,
        consequences=tuple(warnings),
    )


def _promtail_steps(state: LogCollectionState, target: RebuildTarget) -> Iterator[RebuildSteps]:
    own = next(setup for setup in state.setups if setup.node == target.machine.name)
    uses_only_promtail = not any(setup.has_managed_loki_or_alloy for setup in state.setups)
    if uses_only_promtail and not own.promtail_active and any(setup.promtail_active for setup in state.setups):
        advice = _("Promtail has reached its end of life. Set up Loki instead, which installs Grafana Alloy.")
        yield _not_sending(target, advice)


def _read_loki_steps(cluster: Cluster, target: RebuildTarget, job: Job) -> RebuildSteps:
    state = read_loki_setup(cluster.nodes, job)
    if state.stored_spec is None and not target.unreachable:
        title = _("Loki's settings and its logs on the system disk were lost with {node}.")
        return _left_out(title.format(node=target.former.name), _("Set up Loki again afterwards."))
    try:
        sender = read_sender_steps(cluster, state, target.machine.name, job, replaced_node=target.former.name)
    except InvalidInput as error:
        return _not_sending(target, str(error), _("Set up Loki again afterwards."))
    return RebuildSteps(steps=sender.steps, consequences=sender.consequences)


def _not_sending(target: RebuildTarget, *advice: str) -> RebuildSteps:
    title = _("{node} will not send its logs to Loki").format(node=target.machine.name)
    return _left_out(join_sentences(title), *advice)
