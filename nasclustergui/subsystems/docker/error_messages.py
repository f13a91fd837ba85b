"""Translate Docker's error messages into plain explanations with advice."""

import re
from typing import NamedTuple

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import N_, _

# Docker gives no reason if a container exits with code 0, even if it stopped it for being unhealthy
CLEAN_EXIT = "complete"

# Each entry: a pattern for Docker's message, the explanation, and the advice.
_KNOWN_ERRORS = (
    (  # Docker gives no more detail when a pull fails
        r"[Nn]o such image: ([^\s@]+)",
        N_("The node does not have image “{}” and cannot pull it."),
        N_(
            "Check the image name, and that the node can reach the registry and has enough disk space. "
            "For a private image, log in to the registry, then pull the service's image again."
        ),
    ),
    (
        r"login attempt to \S+ failed with status: 401|incorrect username or password",
        N_("The registry rejected the user name or password."),
        "",
    ),
    (
        r"no basic auth credentials|pull access denied|unauthorized: ",
        N_("The image does not exist in the registry, or requires a login."),
        N_("Check the image name. For a private image, log in to the registry first."),
    ),
    (r"invalid key|invalid unlock key", N_("This is not the manager's unlock key."), ""),
    (
        r"suitable node \((.*)\)",
        N_("No suitable node ({})."),
        N_("Change its placement constraints, ports or reservations."),
    ),
    (
        r"bind source path does not exist: (\S+)",
        N_("{} does not exist on the node."),
        N_("Create it on all nodes, or mount the file system that contains it."),
    ),
    (
        r"such container",
        N_("The container no longer exists, for example because Docker was restarted."),
        N_("Docker starts a new container."),
    ),
    (r"unhealthy container", N_("The health check is failing."), N_("The container logs may show the cause.")),
    (r"non-zero exit \((\d+)\)", N_("Exited with code {}."), N_("The container logs may show the cause.")),
    (
        f"^{CLEAN_EXIT}$",
        N_("Exited with code 0, either by itself or after a failed health check."),
        N_("The container logs may show the cause."),
    ),
    (r"port '(\d+)' is already in use by service '(\S+)'", N_("Port {} is already published by {}."), ""),
    (
        r"address already in use|port is already allocated|host-mode port already in use",
        N_("The port is already in use on the node."),
        N_("Choose another one."),
    ),
    (
        r"does not have a leader|DeadlineExceeded",
        N_("The swarm has no leader, so it cannot be changed at the moment."),
        N_("Try again in a minute. If most managers are permanently lost, force a new cluster."),
    ),
    (
        r"^update paused due to",
        N_("A new task failed, so Docker paused the update."),
        N_("Fix the cause and update again, or roll back."),
    ),
    (
        r"only updates to Labels are allowed",
        N_("The secret or config already exists with different content, and Docker cannot change it."),
        N_("Give it a new name in the Compose file."),
    ),
    (r"is in use", N_("The Docker object is still in use."), N_("Remove whatever uses it first.")),
    (r"already exists|already in use by container", N_("That name is already in use."), N_("Choose another one.")),
    (
        r"out of sequence",
        N_("Someone else changed the Docker object at the same time."),
        N_("Review the current settings, then plan the change again."),
    ),
    (
        r"does not support reading",
        N_("The container's logging driver does not support reading logs."),
        N_("The drivers “local”, “json-file” and “journald” support it."),
    ),
)


class ErrorExplanation(NamedTuple):
    text: str
    advice: str = ""


def leaderless_advice() -> str:
    return _(
        "Check the load on the managers, and that they can reach each other on TCP port 2377: journalctl -u docker"
    )


def explain_error(message: str) -> ErrorExplanation:
    """Return the explanation and the advice for a Docker error. An unknown error is returned in Docker's own words."""
    for pattern, text, hint in _KNOWN_ERRORS:
        if match := re.search(pattern, message):
            return ErrorExplanation(_(text).format(*match.groups()), _(hint) if hint else "")
    last = next((line for line in reversed(message.splitlines()) if line.strip()), "")
    return ErrorExplanation(re.sub(r"^.*(?:Error response from daemon:|Error:|desc =) ", "", last).strip())


def autolock_error(node: str) -> InvalidInput:
    """Return the error for autolock: `swarm init --force-new-cluster` restarts the manager without its key and leaves
    it outside the swarm.
    """
    text = _(
        "The swarm uses autolock. Docker cannot force a new cluster for such a swarm: "
        "that would take down {node} and its tasks."
    )
    hint = _("Bring enough managers for quorum back online and unlock them, or create a new swarm and redeploy.")
    return InvalidInput(text.format(node=node), hint=hint)
