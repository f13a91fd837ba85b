"""Checks that must run on a node, because its snapshot cannot answer them."""

from __future__ import annotations

from dataclasses import dataclass

from nasclustergui.core.errors import PlanOutdated
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.drbd.commands import STATE_CHANGE_TIMEOUT
from nasclustergui.subsystems.drbd.manager import DrbdManager

# The output of drbdadm can contain the shared secret, so only subcommands and line numbers leave the node.
_DRY_RUN = r"""if output=$(drbdadm --dry-run "$@" 2>&1 </dev/null); then
  echo accepted
  printf '%s\n' "$output" | sed -En 's/^[^ ]*drbdsetup[^ ]* ([a-z-]+) .*/\1/p'
else
  printf '%s\n' "$output" | grep -Eo -m1 '^[^ :]+:[0-9]+:' || true
fi"""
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
    command = shell(_DRY_RUN, *options, "adjust", resource, timeout=STATE_CHANGE_TIMEOUT).as_side_effect_free()
    words = manager.run(node, command, job).stdout.split()
    if "accepted" in words:
        return AdjustPreview(changes_layout=not _LAYOUT_SUBCOMMANDS.isdisjoint(words))
    text = _("drbdadm on {node} rejects the configuration of {resource}.").format(node=node, resource=resource)
    return AdjustPreview(error=" ".join([*words, text]))


def check_configuration(manager: DrbdManager, step: Step, job: Job) -> None:
    """Raise PlanOutdated if drbdadm would fail on one of the nodes that the plan needs."""
    for node in step.driver_args["nodes"].splitlines():
        if error := preview_adjust(manager, node, step.driver_args["resource"], job).error:
            raise PlanOutdated(error, hint=_("Correct the file, and check it with “drbdadm dump”."))


def check_external_metadata(manager: DrbdManager, step: Step, job: Job) -> None:
    """Raise PlanOutdated if DRBD would trust a blank disk, because the metadata of the previous one survived."""
    for number in step.driver_args["volumes"].split():
        volume = f"{step.driver_args['resource']}/{number}"
        command = shell(_FIND_SWAPPED_DISK, volume, timeout=STATE_CHANGE_TIMEOUT).as_side_effect_free()
        if disk := manager.run(step.node, command, job).stdout.strip():
            text = _("{disk} on {node} looks blank, but has old external metadata. DRBD would not copy the data to it.")
            hint = _("If the disk is new, replace the disk instead, or run “drbdadm create-md {volume}” there first.")
            raise PlanOutdated(text.format(disk=disk, node=step.node), hint=hint.format(volume=volume))
