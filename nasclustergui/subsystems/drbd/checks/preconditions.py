"""What must hold just before a step."""

from dataclasses import dataclass
from typing import Annotated

from nasclustergui.core.check import Check
from nasclustergui.core.check_args import LINES
from nasclustergui.core.errors import PlanOutdated
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.drbd.commands import STATE_CHANGE_TIMEOUT
from nasclustergui.subsystems.drbd.differences import refuse_differences, refuse_verifying
from nasclustergui.subsystems.drbd.manager import DrbdManager
from nasclustergui.subsystems.drbd.read import read_snapshot
from nasclustergui.subsystems.drbd.rebuild.metadata import read_metadata, waiting_generations

# Prints the disk if it starts with zeros, unless its metadata has the current UUID that create-md writes.
_FIND_SWAPPED_DISK = """disk=$(drbdadm sh-ll-dev "$1") || exit
dd if="$disk" bs=1M count=1 iflag=direct status=none | cmp -s -n 1048576 - /dev/zero || exit 0
drbdadm get-gi "$1" </dev/null | grep -q '^0000000000000004:' || echo "$disk\""""
_LAYOUT_SUBCOMMANDS = {"detach", "disconnect", "down", "new-minor", "del-minor", "del-peer", "del-path"}


@dataclass(frozen=True)
class AdjustPreview:
    """The result of `drbdadm --dry-run adjust`.

    Attributes:
        error: Why drbdadm cannot use the files, or "".
        changes_layout: Whether they name other volumes, disks or addresses than the running resource has.
    """

    error: str = ""
    changes_layout: bool = False


def preview_adjust(manager: DrbdManager, node: str, resource: str, job: Job, *, stacked: bool = False) -> AdjustPreview:
    options = ("--stacked",) if stacked else ()
    script = load_script("drbd", "dry_run.sh")
    command = shell(script, *options, "adjust", resource, timeout=STATE_CHANGE_TIMEOUT).as_side_effect_free()
    words = manager.run(node, command, job).stdout.split()
    if "accepted" in words:
        return AdjustPreview(changes_layout=not _LAYOUT_SUBCOMMANDS.isdisjoint(words))
    text = _("drbdadm on {node} rejects the configuration of {resource}.").format(node=node, resource=resource)
    return AdjustPreview(error=" ".join([*words, text]))


@dataclass(frozen=True)
class ConfigurationAccepted(Check[DrbdManager], precondition="configuration"):
    """drbdadm can use the files on all of these nodes."""

    resource: str
    nodes: Annotated[tuple[str, ...], LINES]

    def find_difference(self, manager: DrbdManager, step: Step, job: Job) -> str:
        for node in self.nodes:
            if error := preview_adjust(manager, node, self.resource, job).error:
                raise PlanOutdated(error, hint=_("Correct the file, and check it with “drbdadm dump”."))
        return ""


@dataclass(frozen=True)
class NoSwappedDisk(Check[DrbdManager], precondition="external-metadata"):
    """No disk is blank while the external metadata of its predecessor survives, which would make DRBD trust it."""

    resource: str
    volumes: tuple[int, ...]

    def find_difference(self, manager: DrbdManager, step: Step, job: Job) -> str:
        text = _("{disk} on {node} looks blank, but has old external metadata. DRBD would not copy the data to it.")
        hint = _("If the disk is new, replace the disk instead, or run “drbdadm create-md {volume}” there first.")
        for number in self.volumes:
            volume = f"{self.resource}/{number}"
            command = shell(_FIND_SWAPPED_DISK, volume, timeout=STATE_CHANGE_TIMEOUT).as_side_effect_free()
            if disk := manager.run(step.node, command, job).stdout.strip():
                raise PlanOutdated(text.format(disk=disk, node=step.node), hint=hint.format(volume=volume))
        return ""


@dataclass(frozen=True)
class ResourceCheck(Check[DrbdManager]):
    """A statement about a resource on all of its nodes."""

    name: str


class NoOtherPrimary(ResourceCheck, precondition="no-other-primary"):
    def find_difference(self, manager: DrbdManager, step: Step, job: Job) -> str:
        for primary in manager.read_fresh(job).resource(self.name).primaries:
            if primary.node != step.node:
                return _("{node} is still primary.").format(node=primary.node)
        return ""


class NoDifferences(ResourceCheck, precondition="no-differences"):
    def find_difference(self, manager: DrbdManager, step: Step, job: Job) -> str:
        refuse_differences(manager.read_fresh(job).resource(self.name), error=PlanOutdated)
        return ""


class NotVerifying(ResourceCheck, precondition="not-verifying"):
    def find_difference(self, manager: DrbdManager, step: Step, job: Job) -> str:
        refuse_verifying(manager.read_fresh(job).resource(self.name), error=PlanOutdated)
        return ""


@dataclass(frozen=True)
class CannotOverwritePeer(Check[DrbdManager], precondition="cannot-overwrite-peer"):
    """None of the configured disks of the step's node would become the source of a resync."""

    resource: str
    peer: str
    disks: Annotated[tuple[str, ...], LINES]  # In the order of their volume numbers

    def find_difference(self, manager: DrbdManager, step: Step, job: Job) -> str:
        replica = read_snapshot(manager.nodes[self.peer], job).replicas.get(self.resource)
        generations = waiting_generations(replica)
        if len(generations) != len(self.disks):
            return _("{node} has no peer with an up-to-date copy to resynchronise from.").format(node=step.node)
        found = read_metadata(manager.nodes[step.node], self.disks, job)
        for path, number in zip(self.disks, sorted(generations), strict=True):
            if not any(path in disk.paths and disk.is_safe_to_connect(generations[number]) for disk in found):
                text = _("{disk} on {node} may have data that {peer} lacks.")
                return text.format(disk=path, node=step.node, peer=self.peer)
        return ""
