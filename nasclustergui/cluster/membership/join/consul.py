"""The checks and steps for a node's heartbeat and login in a cluster with Consul. No I/O."""

from nasclustergui.cluster.membership.join.model import JoinCheck, JoinFacts, JoinFinding
from nasclustergui.core.command import Secret
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.profile import NodeRole
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.machines.heartbeat import commands as heartbeat
from nasclustergui.machines.heartbeat.model import HeartbeatSettings, HeartbeatStatus
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.consul.membership.login import login_settings, login_steps, needs_token, revoke_steps
from nasclustergui.subsystems.consul.membership.model import ConsulNodeFacts


def find_obstacle(consul: ConsulNodeFacts) -> JoinFinding | None:
    """Return why the node cannot register in Consul, if there is a reason."""
    records = consul.state.node_records
    if not consul.state.has_leader:
        text = _("Consul is unavailable: {reason}").format(reason=consul.error.rstrip(".") or _("it has no leader"))
        hint = _("Try again once Consul responds.")
    elif records.error:
        text = records.error.rstrip(".")
        hint = records.hint
    elif consul.agent is None or not consul.agent.is_alive:
        text = _("Consul lists no running agent on this machine")
        hint = _("Install and start a Consul agent with the gossip key and certificates of datacenter {name}.")
        hint = hint.format(name=consul.state.datacenter)
    elif not consul.has_python:
        text = _("Python 3 is not installed")
        hint = _("Install the python3 package. The heartbeat needs it.")
        return JoinFinding(JoinCheck.CLUSTER_STORE, Severity.CRITICAL, text, hint, missing_package="python3")
    else:
        return None
    return JoinFinding(JoinCheck.CLUSTER_STORE, Severity.CRITICAL, text, hint)


def keeps_token(facts: JoinFacts, consul: ConsulNodeFacts) -> bool:
    """Return whether the node has a token that works, or one that we could not replace."""
    installed = facts.heartbeat or HeartbeatStatus()
    has_token = installed.store is StoreKind.CONSUL and installed.has_password
    return has_token and (facts.is_heartbeat_active or consul.acl is None)


def must_supply_token(facts: JoinFacts, consul: ConsulNodeFacts) -> bool:
    return needs_token(consul) and consul.acl is None and not keeps_token(facts, consul)


def token_note(facts: JoinFacts, consul: ConsulNodeFacts) -> str:
    """Say where the heartbeat's token comes from if the user supplies none."""
    if not needs_token(consul):
        return _("The heartbeat needs no ACL token.")
    if keeps_token(facts, consul):
        return _("The node keeps its ACL token.")
    if consul.acl is None:
        return _("Your Consul token is not allowed to create tokens, so supply an existing one for the node.")
    return _(
        "The node gets its own ACL token, which only allows it to register itself, record scaling actions and read "
        "services."
    )


def heartbeat_settings(facts: JoinFacts, consul: ConsulNodeFacts) -> HeartbeatSettings:
    """Return the heartbeat's settings. A Consul server is a manager unless the profile gives it another role."""
    is_server = consul.agent is not None and consul.agent.is_server
    role = NodeRole.MANAGER if is_server and not facts.node.role else facts.role
    return HeartbeatSettings(name=facts.name, ip=facts.address, role=role, endpoints=(), store=StoreKind.CONSUL)


def desired_settings(facts: JoinFacts, consul: ConsulNodeFacts) -> dict[str, str]:
    """Return what `HeartbeatStatus.settings` should be."""
    return heartbeat.settings_values(heartbeat_settings(facts, consul)) | login_settings(consul)


def install_steps(facts: JoinFacts, consul: ConsulNodeFacts, token: Secret | None) -> tuple[Step, ...]:
    login = login_steps(consul, token=token, keep_token=keeps_token(facts, consul))
    service = heartbeat.install_steps(
        facts.name, heartbeat_settings(facts, consul), facts.heartbeat or HeartbeatStatus()
    )
    return (*login.install, *service, *login.clean_up)


def discovery_login_steps(facts: JoinFacts, token: Secret | None) -> LifecycleSteps:
    """Return what gives a node that registers in etcd the Consul login with which it discovers services."""
    consul = facts.consul
    if consul is None or consul.is_cluster_store or (consul.has_login_file and token is None):
        return LifecycleSteps()
    if consul.agent is None and not consul.error:
        return LifecycleSteps()
    if not consul.state.has_leader:
        reason = consul.error or _("Consul has no leader.")
    elif token is None and needs_token(consul) and consul.acl is None:
        reason = _("Your Consul token is not allowed to create tokens.")
    else:
        login = login_steps(consul, token=token)
        return LifecycleSteps((*login.install, *login.clean_up))
    title = _("{node} gets no Consul login, so its load balancer cannot use Consul service discovery")
    return LifecycleSteps(consequences=(Consequence(Severity.WARN, title.format(node=facts.name), reason),))


def login_removal_steps(facts: JoinFacts) -> tuple[Step, ...]:
    if facts.consul is None:
        return ()
    return (heartbeat.delete_consul_login_step(facts.name), *revoke_steps(facts.consul))


def unrevoked_token_warnings(facts: JoinFacts) -> tuple[Consequence, ...]:
    """Warn if a removal cannot delete the node's token."""
    consul = facts.consul
    if consul is None or consul.acl is not None or not (needs_token(consul) or consul.error):
        return ()
    title = _("Any Consul token of {node} stays valid").format(node=facts.name)
    return (
        Consequence(
            Severity.WARN, title, _("The tokens cannot be listed, so delete the node's token in Consul yourself.")
        ),
    )
