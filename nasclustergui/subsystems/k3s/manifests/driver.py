"""Run `kubectl apply` steps as the same API request as their dry run.

kubectl itself would also adopt the fields of an earlier client-side apply, and so remove more than the diff has shown.
"""

import json

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import CommandFailed, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import PostconditionFailed
from nasclustergui.remote.kubernetes.client import ApiError
from nasclustergui.subsystems.k3s.commands import KUBECTL
from nasclustergui.subsystems.k3s.driver import client_for_step, outcome_unknown_on_disconnect, wait_through_outages
from nasclustergui.subsystems.k3s.manager import K3sManager
from nasclustergui.subsystems.k3s.manifests.api import ApplyApi, UnknownKind
from nasclustergui.subsystems.k3s.manifests.plans import FORCE_CONFLICTS
from nasclustergui.subsystems.k3s.manifests.rejections import rejection_text

PREREQUISITE_ATTEMPTS = 30


def apply_object(manager: K3sManager, node: str, command: Command, job: Job) -> Result:
    """Apply the object. A new kind and the service account of a new namespace take a moment to appear."""
    client = client_for_step(manager, node, job)
    body = json.loads(command.stdin)
    failure: NasError
    for _attempt in range(PREREQUISITE_ATTEMPTS):
        try:
            with outcome_unknown_on_disconnect():
                ApplyApi(client, job).apply(body, force=FORCE_CONFLICTS in command.argv)
        except UnknownKind as error:
            failure = error
        except ApiError as error:
            failure = CommandFailed(client.name, str(command), error.status, rejection_text(error, body))
            if "error looking up service account" not in error.stderr:
                break
        else:
            return Result(0, stdout="")
        job.sleep(1.0)
    raise failure


def confirm_applied(manager: K3sManager, step: Step, job: Job) -> None:
    body = json.loads(step.command.stdin)

    def confirm() -> str:
        try:
            dry_run = ApplyApi(manager.find_ready_client(job), job).dry_run(body, force=True)
        except ApiError as error:
            raise CommandFailed(error.node, error.command, error.status, rejection_text(error, body)) from None
        if dry_run.is_unchanged:
            return ""
        difference = _("Another user or a controller has changed the object in the meantime.")
        raise PostconditionFailed(step.title, step.postconditions[0].description, [difference])

    wait_through_outages(confirm, job)


COMMAND_RUNNERS = {(*KUBECTL, "apply"): apply_object}
TASK_WAITERS = {"applied": confirm_applied}
