"""The problems of a K3s cluster, for the overall status."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.events import Action, Problem, Severity, Urgency
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.state_cache import cached_while_unchanged
from nasclustergui.subsystems.k3s.control_plane import control_plane
from nasclustergui.subsystems.k3s.controllers import restart_advice
from nasclustergui.subsystems.k3s.diagnosis import Diagnosis, diagnose, diagnose_node
from nasclustergui.subsystems.k3s.hosts.datastore import datastore_problems
from nasclustergui.subsystems.k3s.hosts.health import certificate_problems
from nasclustergui.subsystems.k3s.model import K3sState, KubeNode, KubeObject, Pod
from nasclustergui.subsystems.k3s.network_diagnosis import service_fault


def problems(state: K3sState, _unreachable: Collection[str]) -> tuple[Problem, ...]:
    return (*_cluster_problems(state), *datastore_problems(state), *certificate_problems(state))


@cached_while_unchanged
def _cluster_problems(state: K3sState) -> Iterator[Problem]:
    yield from _server_problems(state)
    yield from _controller_problems(state)
    for node in state.nodes:
        yield from _node_problems(node)
    for workload in state.top_level_workloads:
        diagnosis = diagnose(state, workload)
        if diagnosis.is_fault or diagnosis.code == "not-ready":
            yield _object_problem(state, workload, diagnosis, state.pods_of(workload))
    for pod in state.standalone_pods:
        if not pod.is_finished and (diagnosis := diagnose(state, pod)).is_fault:
            yield _object_problem(state, pod, diagnosis._replace(severity=Severity.WARN), [pod])
    for claim in state.claims:
        if (diagnosis := diagnose(state, claim)).is_fault:
            yield _object_problem(state, claim, diagnosis, pods=[])
    yield from _network_problems(state)


def _network_problems(state: K3sState) -> Iterator[Problem]:
    for service in state.services:
        if service_fault(state, service):
            problem = _object_problem(state, service, diagnose(state, service), pods=[])
            yield replace(problem, advice=(_("Correct its selector or targetPort, or delete it if it is unused."),))
    for ingress in state.ingresses:
        if (diagnosis := diagnose(state, ingress)).is_fault:
            problem = _object_problem(state, ingress, diagnosis, pods=[])
            yield replace(problem, advice=(_("Correct the backend in the ingress, or create the service."),))


def _controller_problems(state: K3sState) -> Iterator[Problem]:
    for stalled in state.stalled_controllers:
        yield Problem(
            key=f"k3s/controller/{stalled.controller}",
            severity=Severity.CRITICAL,
            title=stalled.title,
            text=join_sentences(stalled.evidence, _("Pods that fail are not replaced.")),
            advice=(restart_advice(),),
            action=Action("terminal.open", state.queried_server, _("Open terminal")),
            subject=stalled.controller.value,
            urgency=Urgency.CAUSES_OTHER_PROBLEMS,
        )


def _server_problems(state: K3sState) -> Iterator[Problem]:
    risk = (
        ""
        if control_plane(state).tolerated_server_failures() > 0
        else _("Until this server is back, the cluster cannot tolerate another server failure.")
    )
    for server in state.api_servers:
        name = server.profile_node
        if server.error:
            yield Problem(
                key=f"k3s/server/{name}",
                severity=Severity.WARN,
                title=_("The K3s server on {node} is not ready").format(node=name),
                text=join_sentences(server.error, risk),
                advice=(_unit_advice(is_server=True),),
                action=Action("k3s.tab", "nodes", _("Show nodes")),
                subject=name,
                urgency=Urgency.CAUSES_OTHER_PROBLEMS,
                hidden_by_outage_of=name,
                silenced_with_nodes=(name,),
            )


def _node_problems(node: KubeNode) -> Iterator[Problem]:
    diagnosis = diagnose_node(node)
    name = node.display_name
    if diagnosis.severity is Severity.OK:
        return
    advice = _("Uncordon the node when its maintenance is finished.")
    if not node.is_ready:
        advice = _unit_advice(is_server=node.is_server or node.is_etcd_member)
    elif node.fault_conditions:
        advice = _("Check the node's disk space, memory and network.")
    yield Problem(
        key=f"k3s/node/{name}",
        severity=min(diagnosis.severity, Severity.WARN),  # What users lose is reported for each workload.
        title=_("Kubernetes node {node}: {status}").format(node=name, status=diagnosis.status_label),
        text=diagnosis.explanation,
        advice=(advice,),
        action=Action("k3s.show", node.ref.key, _("Show node")),
        subject=name,
        urgency=Urgency.CAUSES_OTHER_PROBLEMS,
        hidden_by_outage_of=node.profile_node,
        silenced_with_nodes=(name,),
        caused_by_problems=(f"k3s/server/{name}",),
    )


def _unit_advice(*, is_server: bool) -> str:
    return _("Check “systemctl status {unit}” on the node.").format(unit="k3s" if is_server else "k3s-agent")


def _object_problem(state: K3sState, item: KubeObject, diagnosis: Diagnosis, pods: Sequence[Pod]) -> Problem:
    faulty = [pod for pod in pods if pod.node_name and not pod.is_finished and diagnose(state, pod).is_fault]
    nodes = tuple(sorted({state.node_display_name(pod.node_name) for pod in faulty}))
    lost_nodes = nodes if all(pod.node_lost for pod in faulty) else ()
    text = diagnosis.explanation or _("Not all of its pods are ready.")
    if nodes and not lost_nodes:
        text = join_sentences(text, _("Affected: {nodes}.").format(nodes=summarize_names(nodes)))
    return Problem(
        key=f"k3s/object/{item.ref.key}",
        severity=diagnosis.severity,
        title=f"{item.ref.kind_and_name}: {diagnosis.status_label}",
        text=text,
        advice=(_("Check its events and logs on the details page."),),
        action=Action("k3s.open", item.ref.key, _("Show details")),
        subject=item.ref.full_name,
        urgency=Urgency.SERVICE_OUTAGE if diagnosis.severity is Severity.CRITICAL else Urgency.NORMAL,
        silenced_with_nodes=lost_nodes if diagnosis.severity < Severity.CRITICAL else (),
        caused_by_nodes=lost_nodes,
        caused_by_problems=tuple(f"k3s/node/{name}" for name in lost_nodes),
    )
