"""Runs the ACL steps of a node's login, and waits for its registration."""

from nasclustergui.core.command import Command, Result, Secret
from nasclustergui.core.errors import ConsulError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.keyvalue.nodes.driver import wait_registered, wait_unregistered
from nasclustergui.remote.keyvalue.errors import translate_ambiguous_errors
from nasclustergui.subsystems.consul.manager import ConsulManager
from nasclustergui.subsystems.consul.membership.login import READ_OWN_TOKEN_ARGV


@translate_ambiguous_errors()
def _run_acl(manager: ConsulManager, _node: str, command: Command, job: Job) -> Result:
    """Send `consul acl policy|token create|update|delete`. The response may hold a token, so it is discarded."""
    kind, verb, *arguments = command.argv[2:]
    options = dict(zip(arguments[::2], arguments[1::2], strict=True))
    path = f"/v1/acl/{kind}" if verb == "create" else f"/v1/acl/{kind}/{options['-id']}"
    if verb == "delete":
        manager.client.request("DELETE", path, job)
    elif kind == "policy":
        policy = {
            "Name": options["-name"],
            "Datacenters": [options["-valid-datacenter"]],
            "Rules": command.stdin.decode(),
        }
        manager.client.request("PUT", path, job, body=policy)
    else:
        token = {
            "AccessorID": options["-accessor"],
            "SecretID": Secret(options["-secret"]).reveal(),
            "Description": options["-description"],
            "Policies": [{"Name": options["-policy-name"]}],
        }
        manager.client.request("PUT", path, job, body=token)
    return Result(0, stdout="")


def _check_token(manager: ConsulManager, _node: str, command: Command, job: Job) -> Result:
    try:
        manager.client.with_token(Secret(command.argv[-1])).get("/v1/acl/token/self", job)
    except ConsulError as error:
        if error.login_failed:
            error.hint = _("Supply the SecretID of the node's token, not its AccessorID.")
        raise
    return Result(0, stdout="")


def _wait_registered(manager: ConsulManager, step: Step, job: Job) -> None:
    wait_registered(manager.key_value_store(), manager.cluster.nodes, step, job)


def _wait_unregistered(manager: ConsulManager, step: Step, job: Job) -> None:
    wait_unregistered(manager.key_value_store(), step, job)


COMMAND_RUNNERS = {READ_OWN_TOKEN_ARGV: _check_token, ("consul", "acl"): _run_acl}
TASK_WAITERS = {"node_registered": _wait_registered, "node_unregistered": _wait_unregistered}
