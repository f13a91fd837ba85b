"""K3s's part of the plans that drain a node of the cluster, undrain it or remove it."""

from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.impact import Harm
from nasclustergui.core.plan import Consequence, Risk
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystem import LifecycleEvent, LifecycleSteps
from nasclustergui.subsystems.k3s.deletion.plans import delete_step
from nasclustergui.subsystems.k3s.drain.fates import WITHOUT_LOSS, DrainOutcome, forecast_drain
from nasclustergui.subsystems.k3s.drain.plans import cordon_step, plan_drain
from nasclustergui.subsystems.k3s.hosts.model import AGENT_UNIT
from nasclustergui.subsystems.k3s.impact import daemon_set_effects
from nasclustergui.subsystems.k3s.model import K3sState, KubeNode
from nasclustergui.subsystems.k3s.scheduling import is_static_or_daemon_pod


def lifecycle_steps(state: K3sState, node: str, event: LifecycleEvent) -> LifecycleSteps:
    member = state.node_by_profile_name(node)
    if member is None:
        return LifecycleSteps()
    if event == LifecycleEvent.DRAIN:
        return _drain(state, member)
    if event == LifecycleEvent.UNDRAIN and member.cordoned:
        return LifecycleSteps((cordon_step(state, member, cordoned=False),))
    return _leave(state, member) if event == LifecycleEvent.LEAVE else LifecycleSteps()


def _drain(state: K3sState, node: KubeNode) -> LifecycleSteps:
    try:
        plan = plan_drain(state, node.ref.key, WITHOUT_LOSS, cluster="")
    except AlreadyInEffect:
        return LifecycleSteps()
    return LifecycleSteps(plan.steps, plan.consequences)


def _leave(state: K3sState, node: KubeNode) -> LifecycleSteps:
    if reason := _removal_obstacle(state, node):
        title = _("K3s still needs {node}").format(node=node.display_name)
        return LifecycleSteps(blockers=(Problem("k3s/leave", Severity.CRITICAL, title, reason),))
    drain = _drain(state, node)
    steps = list(drain.steps)
    if node.is_ready:
        title = _("Stop and disable the K3s agent")
        steps.append(unit_step(node.profile_node, title, UnitVerb.DISABLE_NOW, AGENT_UNIT, risk=Risk.CAUTION))
    warning = _leftovers_warning(state, node) if node.is_ready else _enabled_agent_warning(node)
    return LifecycleSteps((*steps, delete_step(state, node)), (warning, *drain.consequences))


def _enabled_agent_warning(node: KubeNode) -> Consequence:
    title = _("The K3s agent on {node} is not disabled, because the node is not ready").format(node=node.display_name)
    text = _(
        "Its pods may still be running, and it joins again when it starts. "
        "Run “systemctl disable --now {unit}” there, and then reboot it."
    )
    return Consequence(Severity.WARN, title, text.format(unit=AGENT_UNIT))


def _leftovers_warning(state: K3sState, node: KubeNode) -> Consequence:
    """Name what outlives the agent: its unit has KillMode=process, and nothing removes its packet filter rules."""
    pods = [pod for pod in state.pods_on(node.name) if is_static_or_daemon_pod(pod) and not pod.is_finished]
    sentences = []
    if pods:
        names = summarize_names(pod.ref.full_name for pod in pods)
        sentences.append(_("These pods keep running: {names}.").format(names=names))
    if ports := sorted({port.number for pod in pods for port in pod.redirected_ports}):
        sentences.append(_("These ports stay redirected to them: {ports}.").format(ports=", ".join(map(str, ports))))
    sentences.append(
        _("Its packet filter rules stay. Reboot the node afterwards, or run k3s-killall.sh if it has that.")
    )
    title = _("Parts of K3s stay active on {node} until it reboots").format(node=node.display_name)
    return Consequence(Severity.WARN, title, join_sentences(*sentences))


def _removal_obstacle(state: K3sState, node: KubeNode) -> str:
    if node.is_server or node.is_etcd_member:
        return _("The node is a K3s server. First drain it, stop K3s on it and delete it on the K3s page.")
    local = [
        claim for claim in state.claims if state.nodes_for_claim(claim.namespace, claim.name) == frozenset({node.name})
    ]
    if local:
        names = summarize_names(claim.ref.full_name for claim in local)
        return _("The data of these volume claims exists only on this node: {names}.").format(names=names)
    leaving = frozenset({node.name})
    for effect in daemon_set_effects(state, failing=leaving, offline=leaving):
        if effect.harm is Harm.OUTAGE:
            return f"{effect.title}. {effect.text}"
    if left := [
        entry.pod.ref.full_name
        for entry in forecast_drain(state, node, WITHOUT_LOSS)
        if entry.outcome is DrainOutcome.STAYS_ON_NODE
    ]:
        return _("Drain the node on the K3s page first, because of these pods: {names}.").format(
            names=summarize_names(left)
        )
    return ""
