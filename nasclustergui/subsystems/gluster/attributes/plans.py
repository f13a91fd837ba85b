"""Keep the attributes of directories equal on all sets.

When GlusterFS creates a directory on a new set, it omits attributes such as the Windows ACL. Clients then get an answer
from any set, and removing the old sets loses the attribute for good.
"""

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.node_library import bundled_script
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.gluster.attributes.checks import SampledAttributesEqual
from nasclustergui.subsystems.gluster.checks import VolumeStarted
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.plans.steps import (
    gluster_step,
    pick_command_node,
    require_started,
    volume_resources,
)
from nasclustergui.subsystems.gluster.quorum_rules import Access, brick_set_access

_TIMEOUT = 7 * 24 * 3600.0  # seconds; it visits every directory


@rebuildable_from_fresh_state
def plan_repair_attributes(volume: Volume, state: GlusterState, cluster: str) -> Plan:
    require_started(volume)
    if reason := why_no_attribute_repair(volume):
        raise InvalidInput(reason)
    return Plan(
        title=_("Repair the directory attributes of {volume}").format(volume=volume.name),
        cluster=cluster,
        steps=(copy_attributes_step(volume, pick_command_node(state)),),
        consequences=(_copy_consequence(),),
        undo_text=_("To change a directory's permissions afterwards, set them from a client."),
        confirmation_name=volume.name,
        locked_resources=volume_resources(volume.name, "attributes"),
        cancel_effect_text=_("If you cancel, the directories that have been repaired stay so."),
        icon="folder",
    )


def why_no_attribute_repair(volume: Volume) -> str:
    text = _("The volume has only one set of bricks, so there is nothing to compare.")
    return text if len(volume.brick_sets) < 2 else ""


def copy_attributes_step(volume: Volume, node: str, *, emptied_set: int | None = None) -> Step:
    """Return the step that fails unless all sets end up equal. The set with the index `emptied_set` is the newest."""
    arguments = (volume.name,) if emptied_set is None else (volume.name, str(emptied_set))
    program = bundled_script("gluster", "directory_attributes.py")
    step = gluster_step(
        _("Copy and verify the directory attributes of {volume}").format(volume=volume.name),
        node,
        Command(("python3", "-ISc", program, *arguments), timeout=_TIMEOUT),
        preconditions=[VolumeStarted(volume.name)],
        undo_text=_("Nothing to undo"),
        export_success_marker="",
    )
    description = _("A sample of directories has the same Windows ACLs on all sets")
    return step.with_postconditions(SampledAttributesEqual(volume.name).as_postcondition(description))


def new_set_steps(volume: Volume, node: str, *, emptied_set: int | None = None) -> list[Step]:
    """Return the step that follows adding or emptying a set, unless another set is unavailable."""
    is_possible = _are_sets_available(volume, emptied_set)
    return [copy_attributes_step(volume, node, emptied_set=emptied_set)] if is_possible else []


def new_set_consequence(volume: Volume, *, emptied_set: int | None = None) -> Consequence:
    if _are_sets_available(volume, emptied_set):
        return _copy_consequence()
    text = _("Once the volume is started and all sets are online, use “Repair directory attributes…”.")
    return Consequence(Severity.WARN, _("The new bricks will lack the directories' Windows ACLs"), text)


def _are_sets_available(volume: Volume, ignored_set: int | None) -> bool:
    return volume.status is VolumeStatus.STARTED and all(
        brick_set_access(volume, [brick.online is not False for brick in brick_set]) is Access.FULL
        for index, brick_set in enumerate(volume.brick_sets)
        if index != ignored_set
    )


def _copy_consequence() -> Consequence:
    text = _(
        "This reads all directories, which can take a long time. Until it ends, clients may see other permissions "
        "on directories whose Windows ACL a set lacks."
    )
    return Consequence(Severity.INFO, _("Every set gets the directories' ACLs and extended attributes"), text)


def unverified_attributes_consequence() -> Consequence:
    text = _("This includes Windows ACLs. If the bricks still work, use “Repair directory attributes…” first.")
    return Consequence(Severity.WARN, _("Directory attributes that only these bricks have are lost"), text)
