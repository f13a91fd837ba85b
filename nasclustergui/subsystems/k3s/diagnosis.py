"""Derive the status of a Kubernetes object, with an explanation of its cause."""

import re
from collections.abc import Sequence
from typing import NamedTuple

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.units import format_day_and_time
from nasclustergui.subsystems.k3s.model import (
    ClaimPhase,
    Container,
    ContainerState,
    Ingress,
    K3sState,
    Kind,
    KubeNode,
    KubeObject,
    KubeService,
    NodeStatus,
    Pod,
    PodPhase,
    VolumeClaim,
    Workload,
)
from nasclustergui.subsystems.k3s.network_diagnosis import ingress_fault, may_be_empty, service_fault

_IMAGE_REASONS = ("ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName", "ImageInspectError")
_PULL_ERROR_PREFIX = re.compile(r'^.*failed to resolve (?:reference "[^"]*"|image): ')
_STARTING_REASONS = ("", "ContainerCreating", "PodInitializing")


class Diagnosis(NamedTuple):
    """An object's status. `code` is the stable name of `status_label`, for JSON output."""

    severity: Severity
    code: str
    status_label: str
    explanation: str = ""

    @property
    def is_fault(self) -> bool:
        return self.severity >= Severity.UNKNOWN

    @property
    def display_state(self) -> str:
        return self.severity.name.lower()


def diagnose(state: K3sState, item: KubeObject) -> Diagnosis:
    match item:
        case Pod():
            return diagnose_pod(item)
        case KubeObject(terminating=True):
            return _terminating()
        case Workload():
            return diagnose_workload(item, state.pods_of(item), state.children_of(item))
        case KubeNode():
            return diagnose_node(item)
        case KubeService():
            return _diagnose_service(state, item)
        case Ingress() if fault := ingress_fault(state, item):
            return Diagnosis(Severity.WARN, "backend-missing", _("Backend missing"), fault)
        case VolumeClaim():
            return _diagnose_claim(item)
    return Diagnosis(Severity.OK, "present", status_label="")


def diagnose_pod(pod: Pod) -> Diagnosis:
    if pod.phase is PodPhase.SUCCEEDED:
        return _completed()
    if (pod.node_lost and not pod.is_finished) or pod.phase is PodPhase.UNKNOWN:
        text = _("Its node {node} is not ready, so it is unknown whether the pod runs.").format(node=pod.node_name)
        return Diagnosis(Severity.UNKNOWN, "node-lost", _("Node lost"), text)
    if pod.terminating:
        return _terminating()
    if pod.reason == "Unschedulable":
        text = _("The pod cannot be scheduled: {reason}").format(reason=_scheduler_reason(pod.message))
        return Diagnosis(Severity.WARN, "unschedulable", _("Unschedulable"), text)
    if pod.reason == "Evicted":
        return Diagnosis(Severity.WARN, "evicted", _("Evicted"), pod.message)
    for container in pod.containers:
        if fault := _container_fault(container, will_restart=not pod.is_finished):
            return fault
    if pod.phase is PodPhase.FAILED:
        return Diagnosis(Severity.WARN, "failed", _("Failed"), pod.message)
    for container in pod.containers:
        if container.keeps_restarting:
            text = diagnose_exit(container, will_restart=True).explanation
            return Diagnosis(Severity.WARN, "restarting", _("Restarting"), text)
    severity = Severity.WARN if pod.is_stuck_unready else Severity.BUSY
    if pod.phase is PodPhase.PENDING:
        return Diagnosis(severity, "starting", _("Starting"), pod.message)
    if pod.ready:
        return Diagnosis(Severity.OK, "running", _("Running"))
    unready = next((container for container in pod.containers if not container.ready), None)
    text = _("Container {name} has not passed its readiness check.").format(name=unready.name) if unready else ""
    return Diagnosis(severity, "not-ready", _("Not ready"), join_sentences(text, pod.message))


def _scheduler_reason(message: str) -> str:
    """Drop the scheduler's remarks on what it tried afterwards."""
    return message.partition(" preemption:")[0].partition(" no new claims to deallocate")[0]


def _pull_error(message: str) -> str:
    """Return the registry's answer, without the layers that the kubelet and containerd wrap around it."""
    return _PULL_ERROR_PREFIX.sub("", message)


def _container_fault(container: Container, *, will_restart: bool) -> Diagnosis | None:
    name = container.name
    if container.reason in _IMAGE_REASONS:
        text = _("The image {image} cannot be pulled.").format(image=container.image)
        text = join_sentences(text, _pull_error(container.message))
        return Diagnosis(Severity.CRITICAL, "image-missing", _("Image missing"), text)
    has_failed = container.state is ContainerState.TERMINATED and bool(container.exit_code)
    if container.reason == "CrashLoopBackOff" or has_failed:
        return diagnose_exit(container, will_restart=will_restart)
    if container.reason not in _STARTING_REASONS:
        text = _("Container {name} cannot start: {reason}")
        text = text.format(name=name, reason=container.message or container.reason)
        return Diagnosis(Severity.CRITICAL, "cannot-start", _("Cannot start"), text)
    return None


def diagnose_exit(container: Container, *, will_restart: bool) -> Diagnosis:
    severity = Severity.CRITICAL if will_restart else Severity.WARN
    if container.exit_reason == "OOMKilled":
        text = _("Container {name} ran out of memory and was killed.").format(name=container.name)
        if container.memory_limit:
            text = join_sentences(text, _("Its limit is {limit}.").format(limit=container.memory_limit))
        return Diagnosis(severity, "out-of-memory", _("Out of memory"), text)
    exit_code = "?" if container.exit_code is None else container.exit_code
    text = _("Container {name} exited with code {code}.").format(name=container.name, code=exit_code)
    text = join_sentences(text, container.probe_failure)
    if not will_restart or not container.restarts:
        return Diagnosis(severity, "failed", _("Failed"), text)
    restarts = ngettext("It has restarted {n} time.", "It has restarted {n} times.", container.restarts)
    text = join_sentences(text, restarts.format(n=container.restarts))
    return Diagnosis(severity, "crash-loop", _("Crash loop"), text)


def diagnose_workload(workload: Workload, pods: Sequence[Pod], children: Sequence[Workload] = ()) -> Diagnosis:
    """Judge a workload by its pods, since its own counts lag behind the failure of a node."""
    if workload.terminating:
        return _terminating()
    if workload.kind == Kind.CRON_JOB:
        return _diagnose_cron_job(workload, pods, children)
    if workload.kind == Kind.JOB:
        return _diagnose_job(workload, pods)
    if not workload.desired_count:
        return Diagnosis(Severity.INFO, "stopped", _("No replicas"))
    serving = sum(pod.is_serving for pod in pods)
    # A terminating pod explains a missing replica, but is no fault once it has been replaced.
    lacks_replicas = serving < workload.desired_count
    worst = _worst_diagnosis([pod for pod in pods if not pod.is_finished and (lacks_replicas or not pod.terminating)])
    cause = worst.explanation if worst.is_fault else workload.failure_message or worst.explanation
    has_fault = worst.is_fault or bool(workload.failure_message)
    if not serving and has_fault:
        return Diagnosis(Severity.CRITICAL, "unavailable", _("Unavailable"), cause)
    if has_fault and lacks_replicas:
        return Diagnosis(Severity.WARN, "degraded", _("Degraded"), cause)
    # A daemon set no longer counts a dead node, but its pod remains.
    if workload.failure_message or worst.severity >= Severity.WARN:
        return Diagnosis(Severity.WARN, "rollout-stuck", _("Rollout stuck"), cause)
    if restarting := next((pod for pod in pods if pod.is_serving and pod.is_restarting), None):
        return diagnose_pod(restarting)
    if lacks_replicas:
        return Diagnosis(Severity.BUSY, "not-ready", _("Not ready"), cause)
    if workload.paused:
        return Diagnosis(Severity.INFO, "paused", _("Paused"))
    if worst.severity is Severity.BUSY or workload.observed_generation < workload.generation:
        return Diagnosis(Severity.BUSY, "updating", _("Updating"), cause)
    return Diagnosis(Severity.OK, "running", _("Running"))


def _worst_diagnosis(pods: Sequence[Pod]) -> Diagnosis:
    diagnoses = (diagnose_pod(pod) for pod in pods if not pod.is_serving)
    return max(
        diagnoses, key=lambda diagnosis: diagnosis.severity, default=Diagnosis(Severity.OK, code="", status_label="")
    )


def _diagnose_job(job: Workload, pods: Sequence[Pod]) -> Diagnosis:
    if job.completed:
        return _completed()
    worst = _worst_diagnosis(pods)
    if job.failure_message:
        return Diagnosis(Severity.WARN, "failed", _("Failed"), join_sentences(worst.explanation, job.failure_message))
    if job.paused:
        return Diagnosis(Severity.INFO, "suspended", _("Suspended"))
    if worst.is_fault and not any(pod.is_serving for pod in pods):
        return worst._replace(severity=Severity.WARN)
    return Diagnosis(Severity.OK, "running", _("Running"))


def _diagnose_cron_job(cron_job: Workload, pods: Sequence[Pod], jobs: Sequence[Workload]) -> Diagnosis:
    if cron_job.paused:
        return Diagnosis(Severity.INFO, "suspended", _("Suspended"))
    latest = max(jobs, key=lambda job: job.created_at, default=None)
    diagnosis = Diagnosis(Severity.OK, "scheduled", _("Scheduled"))
    if latest is not None and not latest.completed:
        diagnosis = _diagnose_job(latest, [pod for pod in pods if pod.owner == latest.ref])
    elif cron_job.lacks_success and (latest is None or latest.created_at < cron_job.last_scheduled_at):
        text = _("Its job of {time} has been deleted, and Kubernetes has recorded no success for it.")
        text = text.format(time=format_day_and_time(cron_job.last_scheduled_at))
        diagnosis = Diagnosis(Severity.WARN, "failed", _("Failed"), text)
    if diagnosis.is_fault or not cron_job.is_overdue:
        return diagnosis
    text = _("It has not started a job since {time}, although its schedule is “{schedule}”.")
    since = format_day_and_time(cron_job.last_scheduled_at or cron_job.created_at)
    text = text.format(time=since, schedule=cron_job.schedule)
    if latest is not None and not latest.completed:
        text = join_sentences(text, _("The job {job} has not finished.").format(job=latest.name))
    return Diagnosis(Severity.WARN, "overdue", _("Overdue"), text)


def diagnose_node(node: KubeNode) -> Diagnosis:
    if node.unreachable:
        text = _("Neither SSH nor its kubelet responds. Kubernetes has not reported the failure yet.")
        return Diagnosis(Severity.CRITICAL, "unreachable", _("Unreachable"), text)
    if node.status is not NodeStatus.READY:
        return Diagnosis(Severity.CRITICAL, "not-ready", _("Not ready"), node.status_message)
    if node.fault_conditions:
        text = _("The node reports {conditions}. Pods may be evicted or not scheduled there.")
        return Diagnosis(
            Severity.WARN, "pressure", _("Degraded"), text.format(conditions=", ".join(node.fault_conditions))
        )
    if node.cordoned:
        return Diagnosis(Severity.INFO, "cordoned", _("Cordoned"), _("No new pods are scheduled on the node."))
    return Diagnosis(Severity.OK, "ready", _("Ready"))


def _diagnose_service(state: K3sState, service: KubeService) -> Diagnosis:
    if service.selector is None:
        return Diagnosis(Severity.INFO, "no-selector", _("No selector"))
    fault = service_fault(state, service)
    pods = state.pods_matching(service.namespace, service.selector)
    if not fault and any(pod.is_serving for pod in pods):
        return Diagnosis(Severity.OK, "ready", _("Ready"))
    severity = Severity.INFO if not fault and may_be_empty(state, service) else Severity.WARN
    text = fault or _("No ready pod matches the service's selector.")
    return Diagnosis(severity, "no-endpoints", _("No endpoints"), text)


def _diagnose_claim(claim: VolumeClaim) -> Diagnosis:
    if claim.phase is ClaimPhase.LOST:
        text = _("The claim's volume {name} no longer exists.").format(name=claim.volume)
        return Diagnosis(Severity.CRITICAL, "lost", _("Volume lost"), text)
    if claim.phase is ClaimPhase.PENDING:
        return Diagnosis(Severity.INFO, "pending", _("Pending"), _("The claim is not bound to a volume yet."))
    return Diagnosis(Severity.OK, "bound", _("Bound"))


def _terminating() -> Diagnosis:
    return Diagnosis(Severity.BUSY, "terminating", _("Terminating"))


def _completed() -> Diagnosis:
    return Diagnosis(Severity.OK, "completed", _("Completed"))
