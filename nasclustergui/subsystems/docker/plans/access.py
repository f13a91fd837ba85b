"""Plans that need a password or key: registry login and the swarm's autolock."""

import re
from collections.abc import Collection
from dataclasses import replace

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.docker import postconditions
from nasclustergui.subsystems.docker.commands import docker
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.docker.plans import (
    docker_plan,
    docker_step,
    info_consequence,
    require_engine,
    require_manager_node,
    warning_consequence,
)

LOGIN_TIMEOUT = 60.0  # seconds
UNLOCK_TIMEOUT = 15.0  # seconds
_REGISTRY_PATTERN = re.compile(r"(?:[A-Za-z0-9][\w.-]*|\[[0-9A-Fa-f:]+\])(?::\d{1,5})?", re.ASCII)
_UNLOCK_KEY = re.compile(r"SWMKEY-1-[A-Za-z0-9+/]{43}")


def default_login_nodes(state: DockerState) -> list[str]:
    """Return the managers, since any of them may pass credentials to tasks. Without a swarm, return all nodes."""
    return [engine.node for engine in state.engines if engine.is_usable and (engine.is_manager or not state.swarm_id)]


@rebuildable_from_fresh_state
def plan_login(
    state: DockerState, registry: str, username: str, password: Secret, nodes: Collection[str], cluster: str
) -> Plan:
    """Plan `docker login` on these nodes, or on `default_login_nodes`. The password is passed on standard input."""
    if not _REGISTRY_PATTERN.fullmatch(registry):
        text = _("Enter the registry as HOST or HOST:PORT, or docker.io for Docker Hub.")
        raise InvalidInput(text, field="registry")
    if not username or not username.isprintable():
        raise InvalidInput(_("Enter the user name."), field="username")
    if not password or "\n" in password:
        raise InvalidInput(_("Enter the password or access token on a single line."), field="password")
    nodes = list(dict.fromkeys(nodes)) or default_login_nodes(state)
    if not nodes:
        raise InvalidInput(_("No Swarm manager is responding."), field="nodes")

    server = () if registry == "docker.io" else (registry,)
    login = docker(
        "login", f"--username={username}", "--password-stdin", *server, timeout=LOGIN_TIMEOUT, secret=password
    )
    login_again = docker("login", *server, timeout=LOGIN_TIMEOUT)  # succeeds only with stored, valid credentials
    steps = []
    for node in nodes:
        require_engine(state, node)
        title = _("Log {node} in to {registry}").format(node=node, registry=registry)
        accepted = _("{registry} accepts the credentials stored on {node}").format(node=node, registry=registry)
        steps.append(
            docker_step(title, node, login, risk=Risk.CAUTION).with_postconditions(
                command_succeeds(accepted, login_again)
            )
        )
    consequences = [
        warning_consequence(
            _("The password is stored on {nodes}").format(nodes=", ".join(nodes)),
            _("Without a credential helper, it is stored unencrypted in root's ~/.docker/config.json."),
        ),
        info_consequence(
            _("Services receive the credentials when they are created, or when their image is changed or pulled")
        ),
    ]
    title = _("Log in to {registry}").format(registry=registry)
    undo = _("Run “docker logout {registry}” on these nodes.").format(registry=registry)
    return docker_plan(
        title, cluster, locked_resource=("registry", registry), steps=steps, consequences=consequences, undo=undo
    )


@rebuildable_from_fresh_state
def plan_unlock(state: DockerState, nodes: Collection[str], key: Secret, cluster: str) -> Plan:
    """Plan unlocking these managers, or all locked ones. The key is passed on standard input."""
    for node in nodes:
        require_engine(state, node)
    locked = [node for node in state.locked_nodes if not nodes or node in nodes]
    if not locked and nodes:
        raise AlreadyInEffect(_("The swarm is not locked on {nodes}.").format(nodes=", ".join(nodes)))
    if not locked:
        raise AlreadyInEffect(_("No manager is locked."))
    if not _UNLOCK_KEY.fullmatch(key):
        hint = _("Run “docker swarm unlock-key” on an unlocked manager to display it.")
        raise InvalidInput(_("An unlock key is “SWMKEY-1-” followed by 43 characters."), field="key", hint=hint)

    unlock = docker("swarm", "unlock", timeout=UNLOCK_TIMEOUT, secret=key)
    steps = [
        docker_step(_("Unlock {node}").format(node=node), node, unlock).with_postconditions(
            postconditions.manager_unlocked(node)
        )
        for node in locked
    ]
    title = _("Unlock {node}").format(node=", ".join(locked))
    consequences = [
        info_consequence(
            _("The unlock key is not stored"),
            _("The unlock key is needed again after each restart of Docker on a manager."),
        )
    ]
    return docker_plan(
        title,
        cluster,
        locked_resource=("swarm",),
        steps=steps,
        consequences=consequences,
        undo=_("Restart Docker on the node to lock it again."),
    )


@rebuildable_from_fresh_state
def plan_disable_autolock(state: DockerState, cluster: str) -> Plan:
    """Plan disabling autolock, so that managers restart without the unlock key."""
    node = require_manager_node(state)
    if not any(engine.autolock for engine in state.engines):
        raise AlreadyInEffect(_("Autolock is already disabled."))
    title = _("Disable the swarm's autolock")
    disable = docker_step(title, node, docker("swarm", "update", "--autolock=false"), risk=Risk.CAUTION)
    disable = replace(disable, undo_text=_("Can be enabled again manually, with a new key"))
    disable = disable.with_postconditions(postconditions.autolock_disabled())
    text = _("Anyone with access to a manager's disk can then read the swarm's secrets.")
    consequences = [warning_consequence(_("Managers store their keys unencrypted"), text)]
    undo = _("Run “docker swarm update --autolock=true” on a manager, and keep the new key that it prints.")
    return docker_plan(
        title, cluster, locked_resource=("swarm",), steps=[disable], consequences=consequences, undo=undo
    )
