"""Evict pods, and wait until a node is drained."""

import json
import time
from http import HTTPStatus
from typing import NamedTuple

from nasclustergui.core.command import Command, Result
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import PostconditionFailed
from nasclustergui.remote.kubernetes.client import ApiError
from nasclustergui.subsystems.k3s.commands import KUBECTL
from nasclustergui.subsystems.k3s.diagnosis import diagnose
from nasclustergui.subsystems.k3s.driver import (
    UnchangedTimer,
    client_for_step,
    outcome_unknown_on_disconnect,
    wait_through_outages,
)
from nasclustergui.subsystems.k3s.manager import K3sManager
from nasclustergui.subsystems.k3s.model import K3sState, ObjectRef, Workload
from nasclustergui.subsystems.k3s.scheduling import is_static_or_daemon_pod

WAIT_SECONDS = 600.0
FAULT_SECONDS = 45.0  # The shorter wait while a pod is not terminating or its replacement has failed
_EVICT = (*KUBECTL, "create", "--raw")


class _PendingWork(NamedTuple):
    text: str
    is_fault: bool = False


def evict(manager: K3sManager, node: str, command: Command, job: Job) -> Result:
    """Send the request that kubectl would, and repeat it while a disruption budget waits for a replacement."""
    deadline = time.monotonic() + WAIT_SECONDS
    client = client_for_step(manager, node, job)
    eviction_path = command.argv[len(_EVICT)]
    while True:
        try:
            with outcome_unknown_on_disconnect():
                client.request("POST", eviction_path, job, body=command.stdin)
        except ApiError as error:
            if error.status == HTTPStatus.NOT_FOUND or (error.status == HTTPStatus.CONFLICT and "UID" in error.stderr):
                return Result(0, stdout=_("The pod is already gone."))
            if error.status != HTTPStatus.TOO_MANY_REQUESTS or time.monotonic() > deadline:
                raise
            job.report_progress(_("Waiting for the pod's disruption budget"))
            job.sleep(2.0)
        else:
            return Result(0, stdout="")


def wait_until_drained(manager: K3sManager, step: Step, job: Job) -> None:
    timer = UnchangedTimer()

    def find_pending() -> str:
        state = manager.read_state_from_watches(job)
        outstanding = _remaining_pods(state, step) or _missing_replacements(state, step)
        if outstanding is None:
            _report_pending_pods(step, job)
            return ""
        job.report_progress(outstanding.text)
        if timer.seconds_unchanged(outstanding.is_fault) > (FAULT_SECONDS if outstanding.is_fault else WAIT_SECONDS):
            raise PostconditionFailed(step.title, step.postconditions[0].description, [outstanding.text])
        return outstanding.text

    wait_through_outages(find_pending, job)


def _report_pending_pods(step: Step, job: Job) -> None:
    """Repeat the plan's warning in the result, since the drain does not wait for these pods."""
    if pods := step.driver_args.get("pending", "").split():
        text = _("These pods were evicted, but cannot start on another node for now: {pods}.")
        job.result_text = join_sentences(job.result_text, text.format(pods=summarize_names(pods)))


def _remaining_pods(state: K3sState, step: Step) -> _PendingWork | None:
    pods = [
        pod
        for pod in state.pods_on(step.driver_args["node"])
        if not (pod.is_finished or is_static_or_daemon_pod(pod) or (pod.node_lost and pod.terminating))
    ]
    if not json.loads(step.driver_args["completely"]):
        pods = [pod for pod in pods if pod.uid in step.driver_args["evicted"].split()]
    if not pods:
        return None
    text = _("Still on the node: {pods}.").format(pods=summarize_names(pod.ref.full_name for pod in pods))
    return _PendingWork(text, is_fault=not any(pod.terminating for pod in pods))


def _missing_replacements(state: K3sState, step: Step) -> _PendingWork | None:
    for key, expected in json.loads(step.driver_args["ready"]):
        workload = state.objects.get(ObjectRef.from_key(key))
        if isinstance(workload, Workload) and state.serving_count(workload) < min(expected, workload.desired_count):
            pods = [pod for pod in state.pods_of(workload) if not pod.terminating]
            diagnoses = (diagnose(state, pod) for pod in pods if not pod.is_serving)
            faults = [diagnosis.explanation for diagnosis in diagnoses if diagnosis.is_fault]
            text = _("{object} has too few ready pods.").format(object=workload.ref.kind_and_name)
            return _PendingWork(join_sentences(text, *faults[:1]), is_fault=len(pods) - len(faults) < expected)
    return None


COMMAND_RUNNERS = {_EVICT: evict}
TASK_WAITERS = {"drained": wait_until_drained}
