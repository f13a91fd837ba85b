"""What must be observed on a node after a step. `driver.py` checks it."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.i18n import _
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.drbd.model import Resource, ResourceRole

DRIVER = "drbd"
RESYNC_TASK = "resync"  # A `Step.background_task` that waits until the step's node and its peers are in sync
# A step may have several preconditions, separated by spaces.
PRECONDITION_NO_DIFFERENCES = "no-differences"
PRECONDITION_NOT_VERIFYING = "not-verifying"
PRECONDITION_NO_OTHER_PRIMARY = "no-other-primary"
PRECONDITION_CONFIGURATION = "configuration"
PRECONDITION_EXTERNAL_METADATA = "external-metadata"
_TIMEOUT = 60.0  # Nodes try to connect every 10 seconds, and the first attempts can collide.


class VerifierName(StrEnum):
    ROLE = "role"
    UP = "up"
    DOWN = "down"
    UNMOUNTED = "unmounted"
    LISTENING = "listening"
    CONNECTED = "connected"
    STANDALONE = "standalone"
    PAUSED = "paused"
    RESUMED = "resumed"
    NOT_VERIFYING = "not-verifying"
    DETACHED = "detached"
    RECEIVES_DATA = "receives-data"
    LARGER = "larger"
    DEFINED = "defined"
    UNDEFINED = "undefined"
    OPTION = "option"
    DISK_PATH = "disk-path"


@dataclass(frozen=True)
class ReplicaPostconditions:
    """Builds the postconditions about a resource on one node."""

    resource: Resource
    node: str

    def _build(self, template: str, verifier: VerifierName, **values: str) -> Postcondition:
        args = {"resource": self.resource.drbd_name, "node": self.node, **values}
        return Postcondition(template.format(**args), verifier.value, args, timeout=_TIMEOUT, driver=DRIVER)

    def has_role(self, role: ResourceRole) -> Postcondition:
        return self._build(_("{resource} has the role {role} on {node}"), VerifierName.ROLE, role=role.value)

    def is_up(self) -> Postcondition:
        return self._build(_("{resource} is up on {node}, with its disks attached"), VerifierName.UP)

    def is_down(self) -> Postcondition:
        return self._build(_("{resource} is down on {node}"), VerifierName.DOWN)

    def is_unmounted(self, path: str) -> Postcondition:
        return self._build(_("{resource} is not mounted at {path} on {node}"), VerifierName.UNMOUNTED, path=path)

    def is_listening(self) -> Postcondition:
        return self._build(_("{node} accepts connections for {resource}"), VerifierName.LISTENING)

    def is_connected(self, peer_count: int = 1) -> Postcondition:
        return self._build(_("{resource} is connected on {node}"), VerifierName.CONNECTED, count=str(peer_count))

    def is_standalone(self) -> Postcondition:
        return self._build(_("{resource} is disconnected on {node}"), VerifierName.STANDALONE)

    def is_paused(self) -> Postcondition:
        return self._build(_("{node} has paused the resync of {resource}"), VerifierName.PAUSED)

    def is_resumed(self) -> Postcondition:
        return self._build(_("{node} no longer pauses the resync of {resource}"), VerifierName.RESUMED)

    def is_not_verifying(self) -> Postcondition:
        return self._build(_("{resource} is no longer being verified on {node}"), VerifierName.NOT_VERIFYING)

    def is_detached(self, volume: int) -> Postcondition:
        return self._build(_("{resource}/{volume} is diskless on {node}"), VerifierName.DETACHED, volume=str(volume))

    def receives_data(self, volume: int) -> Postcondition:
        template = _("{resource}/{volume} on {node} is being resynchronised or is up to date")
        return self._build(template, VerifierName.RECEIVES_DATA, volume=str(volume))

    def is_larger(self, volume: int, old_size: int) -> Postcondition:
        template = _("{resource}/{volume} is larger than {size} on {node}")
        return self._build(
            template, VerifierName.LARGER, volume=str(volume), size=format_size(old_size), bytes=str(old_size)
        )

    def is_defined(self) -> Postcondition:
        return self._build(_("The configuration on {node} defines {resource}"), VerifierName.DEFINED)

    def is_undefined(self) -> Postcondition:
        return self._build(_("The configuration on {node} no longer defines {resource}"), VerifierName.UNDEFINED)

    def has_option(self, option: str, value: str) -> Postcondition:
        template = _("The configuration on {node} sets {option} to {value}")
        return self._build(template, VerifierName.OPTION, option=option, value=value)

    def has_disk_path(self, host: str, volume: int, path: str) -> Postcondition:
        template = _("The configuration on {node} sets {path} as the backing disk of {host}")
        return self._build(template, VerifierName.DISK_PATH, host=host, volume=str(volume), path=path)
