"""Run kubectl on a ready server, and wait for the cluster afterwards. The features' drivers build on this."""

import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from nasclustergui.core.command import Command, Result, check_result
from nasclustergui.core.errors import NodeError, OutcomeUnknown, ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.program_path import with_program_on_path
from nasclustergui.core.waiting import wait_for
from nasclustergui.remote.kubernetes.client import ApiError, KubernetesClient
from nasclustergui.subsystems.k3s.commands import KUBECTL
from nasclustergui.subsystems.k3s.manager import K3sManager

OUTAGE_SECONDS = 60.0  # Long enough for a restart of the only server.


def client_for_step(manager: K3sManager, node: str, job: Job) -> KubernetesClient:
    """Return a ready server, and note it in the output if it is not the planned one."""
    client = manager.find_ready_client(job)
    if client.name != node:
        job.write_output(node, _("Using the server {node} instead.").format(node=client.name))
    return client


def run_kubectl(manager: K3sManager, node: str, command: Command, job: Job) -> Result:
    server = client_for_step(manager, node, job).node
    return check_result(server.name, command, server.run(with_program_on_path(command), job))


@contextmanager
def outcome_unknown_on_disconnect() -> Iterator[None]:
    """Turn a broken connection during a change into OutcomeUnknown."""
    try:
        yield
    except ServiceDown as error:
        raise _outcome_unknown(error) from error


def wait_through_outages(find_pending: Callable[[], str], job: Job) -> None:
    """Like `wait_for`, for a function that reports its progress. Raises OutcomeUnknown if the API stays unavailable."""
    outages = (ServiceDown, NodeError, ApiError)
    try:
        wait_for(find_pending, job, outages=outages, outage_timeout=OUTAGE_SECONDS, reports_progress=False)
    except outages as error:
        raise _outcome_unknown(error) from error


class UnchangedTimer:
    """Measures for how long repeated observations have been the same."""

    def __init__(self) -> None:
        self._observation: object = None
        self._since = time.monotonic()

    def seconds_unchanged(self, observation: object) -> float:
        """Note the observation, and return for how long it has had this value."""
        if observation != self._observation:
            self._observation = observation
            self._since = time.monotonic()
        return time.monotonic() - self._since


def _outcome_unknown(error: Exception) -> OutcomeUnknown:
    hint = _("Check the state of the cluster before you try again. An operation that was started may still be running.")
    text = _("The Kubernetes API stopped responding, so the outcome of the change is unknown.")
    return OutcomeUnknown(text, hint=hint, details=str(error))


COMMAND_RUNNERS = {KUBECTL: run_kubectl}
