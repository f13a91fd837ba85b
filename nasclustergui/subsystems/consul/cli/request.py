"""The handler of `consul request`, with which an exported script runs a step. The script asks for confirmation."""

import json
from argparse import Namespace
from dataclasses import replace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.session.session import Session
from nasclustergui.subsystems.consul.commands import ApiWriteRequest, parse_parameters
from nasclustergui.subsystems.consul.planning import api_step
from nasclustergui.subsystems.consul.snapshots.plans import RESTORE_MARKER_PREFIX

_DESTROY_SESSION = "/v1/session/destroy/"
_PLANNED_PATHS = (
    "/v1/agent/service/",
    "/v1/agent/maintenance",
    "/v1/agent/force-leave/",
    "/v1/catalog/deregister",
    "/v1/operator/raft/peer",
    _DESTROY_SESSION,
    RESTORE_MARKER_PREFIX,
)


def send(session: Session, options: Namespace) -> Exit:
    try:
        body = json.loads(options.data)
    except (ValueError, RecursionError) as error:
        raise InvalidInput(_("The request's body is not valid JSON."), details=str(error)) from None
    query = parse_parameters(options.parameters)
    change = ApiWriteRequest(options.path, query, body=body, agent=options.agent, method=options.method)
    return run_plan_command(session, plan_request(change, session.profile.name), options)


def plan_request(change: ApiWriteRequest, cluster: str) -> Plan:
    if not change.path.startswith(_PLANNED_PATHS):
        raise InvalidInput(
            _("This command accepts only the API paths that plans use, not {path}.").format(path=change.path)
        )
    step = api_step(f"{change.method} {change.path}", change)
    return Plan(
        title=step.title,
        cluster=cluster,
        steps=(replace(step, unverified_reason=_("The request is sent as it is given.")),),
        locked_resources=("consul",),
        takes_cluster_lock=not change.path.startswith(_DESTROY_SESSION),
    )
