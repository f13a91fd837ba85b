"""Runs and verifies the ACL steps of a node's login, and waits for its registration."""

from __future__ import annotations

from nasclustergui.core.command import Command, Result, Secret
from nasclustergui.core.errors import ConsulError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.keyvalue.nodes.driver import wait_registered, wait_unregistered
from nasclustergui.subsystems.consul.driver import translate_ambiguous_errors
from nasclustergui.subsystems.consul.manager import ConsulManager
from nasclustergui.subsystems.consul.membership.login import POLICY_LISTED, READ_OWN_TOKEN_ARGV, TOKEN_LISTED
from nasclustergui.subsystems.consul.membership.read import find_policy_id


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


def _verify_policy(manager: ConsulManager, condition: Postcondition, job: Job) -> str:
    """Require that the policy has the given rules or, if none are given, that it does not exist."""
    policy_id = find_policy_id(manager.client, condition.args["name"], job)
    if not policy_id or "rules" not in condition.args:
        return _listing_difference(is_listed=bool(policy_id), is_expected="rules" in condition.args)
    rules = manager.client.get(f"/v1/acl/policy/{policy_id}", job)["Rules"]
    return "" if rules == condition.args["rules"] else _("The ACL policy has different rules.")


def _verify_token(manager: ConsulManager, condition: Postcondition, job: Job) -> str:
    accessors = {token["AccessorID"] for token in manager.client.get("/v1/acl/tokens", job)}
    return _listing_difference(
        is_listed=condition.args["accessor"] in accessors, is_expected="exists" in condition.args
    )


def _listing_difference(*, is_listed: bool, is_expected: bool) -> str:
    if is_listed == is_expected:
        return ""
    return (
        _("Consul still lists the ACL policy or token.")
        if is_listed
        else _("Consul does not list the ACL policy or token.")
    )


def _wait_registered(manager: ConsulManager, step: Step, job: Job) -> None:
    wait_registered(manager.key_value_store(), manager.cluster.nodes, step, job)


def _wait_unregistered(manager: ConsulManager, step: Step, job: Job) -> None:
    wait_unregistered(manager.key_value_store(), step, job)


COMMAND_RUNNERS = {READ_OWN_TOKEN_ARGV: _check_token, ("consul", "acl"): _run_acl}
TASK_WAITERS = {"node_registered": _wait_registered, "node_unregistered": _wait_unregistered}
VERIFIERS = {POLICY_LISTED: _verify_policy, TOKEN_LISTED: _verify_token}
