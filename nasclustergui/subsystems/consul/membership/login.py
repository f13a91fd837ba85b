"""Plan steps that give a node's services their own narrow ACL token, and take it away. No I/O.

ACL steps are shown as `consul acl` commands, but are sent to the HTTP API, so no process has the token as an argument.
"""

import json
from collections.abc import Iterator
from typing import NamedTuple
from uuid import uuid4

from nasclustergui.core.command import Command, Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import SHOW_STDIN, Risk, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.machines.heartbeat.commands import write_consul_login_step
from nasclustergui.subsystems.consul.membership.checks import AclPolicyIs, AclTokenListed
from nasclustergui.subsystems.consul.membership.model import ConsulNodeFacts, NodeAcl

READ_OWN_TOKEN_ARGV = ("consul", "acl", "token", "read", "-self")


class LoginSteps(NamedTuple):
    """The steps that install a login, and those that delete the earlier tokens once the new one is seen to work."""

    install: tuple[Step, ...]
    clean_up: tuple[Step, ...] = ()


def node_rules(node: str, agent: str) -> str:
    """Return the ACL rules for the heartbeat, the scaling engine and service discovery on a node."""
    own_prefix = f"cluster/nodes/{node}/"
    rules = (
        ("session", agent, "write"),
        ("key_prefix", own_prefix, "read"),
        *(("key", own_prefix + name, "write") for name in ("ip", "role", "status", "last_heartbeat")),
        ("key_prefix", "cluster/scaling/", "read"),
        ("key", f"cluster/scaling/engines/{node}", "write"),
        ("key", "cluster/scaling/leader", "write"),
        ("key", "cluster/scaling/stopped", "write"),  # a transaction needs this to check that the key is absent
        ("key_prefix", "cluster/scaling/decisions/", "write"),
        ("key_prefix", "cluster/services/", "read"),
        ("service_prefix", "", "read"),
        ("node_prefix", "", "read"),
    )
    return "".join(f'{resource} {json.dumps(name)} {{ policy = "{access}" }}\n' for resource, name, access in rules)


def login_settings(facts: ConsulNodeFacts) -> dict[str, str]:
    """Return how the node reaches its agent, in the variables of Consul's command line."""
    profile = facts.profile
    tls = {
        "CONSUL_CACERT": profile.ca_file,
        "CONSUL_CLIENT_CERT": profile.cert_file,
        "CONSUL_CLIENT_KEY": profile.key_file,
        "CONSUL_TLS_SERVER_NAME": profile.server_name or "localhost",
    }
    return {"CONSUL_HTTP_ADDR": facts.agent_url} | {name: value for name, value in tls.items() if profile.tls and value}


def needs_token(facts: ConsulNodeFacts) -> bool:
    return facts.state.token_access.acls_enabled and not facts.profile.anonymous


def login_steps(facts: ConsulNodeFacts, *, token: Secret | None = None, keep_token: bool = False) -> LoginSteps:
    """Return the steps that install `token`, keep the node's own, or create one. Raises InvalidInput."""
    settings = login_settings(facts)
    if token is not None:
        token = Secret(token.reveal().removeprefix("\ufeff").strip())
        if not (token and token.isascii() and token.isprintable()):
            raise InvalidInput(_("The ACL token contains invalid characters."), field="login")
        write_login = write_consul_login_step(facts.node, settings, token, keep_token=False)
        return LoginSteps((_check_token_step(token), write_login) if needs_token(facts) else (write_login,))
    if keep_token or not needs_token(facts):
        return LoginSteps((write_consul_login_step(facts.node, settings, token=None, keep_token=keep_token),))
    if facts.acl is None:
        hint = _("Use a token with acl = “write”, or supply an existing token for the node (--token-file).")
        raise InvalidInput(_("Your Consul token is not allowed to create tokens."), hint=hint, field="login")
    token = Secret(str(uuid4()))
    write_login = write_consul_login_step(facts.node, settings, token, keep_token=False)
    rules = node_rules(facts.node, agent=facts.agent.name if facts.agent else facts.node)
    steps = token_steps(facts.node, facts.acl, token, datacenter=facts.state.datacenter, rules=rules)
    return steps._replace(install=(*steps.install, write_login))


def token_steps(node: str, acl: NodeAcl, token: Secret, *, datacenter: str, rules: str) -> LoginSteps:
    """Return the steps that give a policy these rules and a new token, and those that delete its earlier tokens."""
    return LoginSteps(
        install=(_policy_step(acl, datacenter, rules), _create_token_step(node, acl, token)),
        clean_up=tuple(_delete_token_steps(node, acl)),
    )


def revoke_steps(facts: ConsulNodeFacts) -> Iterator[Step]:
    """Yield the steps that delete the node's tokens and policy. They need no access to the node."""
    if facts.acl is None or not facts.acl.policy_id:
        return
    name = facts.acl.policy_name
    yield from _delete_token_steps(facts.node, facts.acl)
    title = _("Delete the ACL policy {name}").format(name=name)
    step = _deletion_step(title, _acl_command("policy", "delete", "-id", facts.acl.policy_id))
    yield step.with_postconditions(AclPolicyIs(name, rules=None).as_postcondition(_("The ACL policy is deleted")))


def _check_token_step(token: Secret) -> Step:
    """Keep a mistyped token from replacing one that works."""
    command = Command((*READ_OWN_TOKEN_ARGV, "-token", token), needs_root=False, read_only=True)
    title = _("Check that Consul knows the node's token")
    return Step(title=title, node="", command=command, driver="consul", undo_text=_("Nothing to undo"))


def _policy_step(acl: NodeAcl, datacenter: str, rules: str) -> Step:
    verb = ("update", "-id", acl.policy_id) if acl.policy_id else ("create",)
    options = ("-name", acl.policy_name, "-valid-datacenter", datacenter, "-rules", "-")
    step = Step(
        title=_("Write the ACL policy {name}").format(name=acl.policy_name),
        node="",
        command=_acl_command("policy", *verb, *options, stdin=rules),
        driver="consul",
        undo_text=_("The policy is kept"),
        driver_args=SHOW_STDIN,
    )
    return step.with_postconditions(
        AclPolicyIs(acl.policy_name, rules).as_postcondition(_("The ACL policy has these rules"))
    )


def _create_token_step(node: str, acl: NodeAcl, token: Secret) -> Step:
    accessor = str(uuid4())
    options = ("-policy-name", acl.policy_name, "-description", acl.policy_name, "-accessor", accessor)
    step = Step(
        title=_("Create an ACL token for {node}").format(node=node),
        node="",
        command=_acl_command("token", "create", *options, "-secret", token),
        driver="consul",
        undo_text=_("Undo: delete the token"),
        undo_command=_acl_command("token", "delete", "-id", accessor),
    )
    exists = AclTokenListed(accessor, exists=True).as_postcondition(_("The ACL token exists"))
    return step.with_postconditions(exists, after_undo=[_token_is_deleted(accessor)])


def _delete_token_steps(node: str, acl: NodeAcl) -> Iterator[Step]:
    title = _("Delete the former ACL token of {node}").format(node=node)
    for accessor in acl.token_accessors:
        step = _deletion_step(title, _acl_command("token", "delete", "-id", accessor))
        yield step.with_postconditions(_token_is_deleted(accessor))


def _token_is_deleted(accessor: str) -> Postcondition:
    return AclTokenListed(accessor, exists=False).as_postcondition(_("The ACL token is deleted"))


def _deletion_step(title: str, command: Command) -> Step:
    undo_text = _("Undo: reinstall the heartbeat")
    return Step(title=title, node="", command=command, driver="consul", risk=Risk.CAUTION, undo_text=undo_text)


def _acl_command(*arguments: str, stdin: str = "") -> Command:
    return Command(("consul", "acl", *arguments), needs_root=False, stdin=stdin.encode())
