"""Plan to put replaced copies back into the volume, and to acknowledge them."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count, short_time
from nasclustergui.subsystems.gluster.checks import same_volume
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.plans.steps import gluster_step, require_started, volume_resources
from nasclustergui.subsystems.gluster.replicas import program
from nasclustergui.subsystems.gluster.replicas.replaced import text
from nasclustergui.subsystems.gluster.replicas.replaced.model import ReplacedCopy

_MAX_LISTED_COPIES = 6
_MAX_IDS_PER_STEP = 2000  # Linux limits the length of an argument.


def select_copies(copies: Sequence[ReplacedCopy], names: Sequence[str], brick: str = "") -> list[ReplacedCopy]:
    """Return the copies with these paths or IDs, or all without any. A removed directory includes its entries."""
    candidates = [copy for copy in copies if brick in ("", copy.brick)]
    if not names:
        return candidates
    named = []
    for name in names:
        matches = [copy for copy in candidates if name == copy.id or name.strip("/") == copy.path.strip("/")]
        if not matches:
            raise NotFound(_("No replaced copy is listed for {path}.").format(path=printable(name)), field="paths")
        named += matches
    return [copy for copy in candidates if any(copy is other or other.contains(copy) for other in named)]


@rebuildable_from_fresh_state
def plan_restore_copies(volume: Volume, copies: Sequence[ReplacedCopy], state: GlusterState, cluster: str) -> Plan:
    """Plan to put copies back. Of several with one path, it takes the newest."""
    require_started(volume)
    restorable = sorted((copy for copy in copies if not text.why_not_restorable(copy)), key=lambda copy: copy.time)
    selected = sorted({copy.path: copy for copy in restorable}.values(), key=lambda copy: copy.path)
    if all(copy.restored_as for copy in copies):
        raise AlreadyInEffect(_("It has already been restored."))
    if not selected:
        reason = next(text.why_not_restorable(copy) for copy in copies if not copy.restored_as)
        raise InvalidInput(reason, hint=text.kept_location(copies[0]))
    consequences = list(_copy_consequences(selected))
    if count := sum(not copy.restored_as for copy in copies) - len(selected):
        details = _("They are incomplete, or a newer copy has the same path.")
        title = _("Copies that are not restored: {n}").format(n=format_count(count))
        consequences.append(Consequence(Severity.WARN, title, details))
    details = _("If a name is taken, the copy is put beside it, with “.restored-” and the time in its name.")
    consequences.append(Consequence(Severity.OK, _("Nothing is overwritten"), details))
    details = _("They are written through a mount of the volume, and count towards its quotas.")
    consequences.append(Consequence(Severity.INFO, _("The copies keep their owner, mode and ACLs"), details))
    return Plan(
        title=_("Restore replaced copies in {volume}").format(volume=volume.name),
        cluster=cluster,
        steps=tuple(_steps(volume, selected, "restore", _("Restore the copies from {brick}"))),
        consequences=tuple(consequences),
        undo_text=_("Delete the restored files through a mount of the volume."),
        confirmation_name=volume.name,
        locked_resources=volume_resources(volume.name, "replaced"),
        icon="undo-2",
    )


@rebuildable_from_fresh_state
def plan_acknowledge_copies(volume: Volume, copies: Sequence[ReplacedCopy], state: GlusterState, cluster: str) -> Plan:
    selected = [copy for copy in copies if not copy.is_acknowledged]
    if not selected:
        raise AlreadyInEffect(_("There is nothing to acknowledge."))
    details = _("They stay in {directory} on their bricks until you delete them.")
    kept = Consequence(Severity.OK, _("The replaced copies are kept"), details.format(directory=program.KEPT_DIRECTORY))
    return Plan(
        title=_("Acknowledge replaced copies in {volume}").format(volume=volume.name),
        cluster=cluster,
        steps=tuple(_steps(volume, selected, "acknowledge", _("Acknowledge the copies on {brick}"))),
        consequences=(*_copy_consequences(selected), kept),
        undo_text=_("The copies can still be restored."),
        confirmation_name=volume.name,
        locked_resources=volume_resources(volume.name, "replaced"),
        icon="check",
    )


def _steps(volume: Volume, copies: Sequence[ReplacedCopy], verb: str, title: str) -> Iterator[Step]:
    if gone := {copy.brick for copy in copies}.difference(brick.name for brick in volume.bricks):
        raise InvalidInput(_("{brick} is not a brick of {volume}.").format(brick=min(gone), volume=volume.name))
    reason = _("The command itself checks each copy, and fails unless all of them are done.")
    for index, bricks in enumerate(volume.brick_sets):
        for brick in bricks:
            ids = [copy.id for copy in copies if copy.brick == brick.name]
            for start in range(0, len(ids), _MAX_IDS_PER_STEP):
                options = (f"--brick={brick.path}", f"--ids={','.join(ids[start : start + _MAX_IDS_PER_STEP])}")
                command = program.set_command(verb, volume.name, index, *options, timeout=None)
                step_title = title.format(brick=brick.name)
                step = gluster_step(step_title, brick.node, command, [same_volume(volume)], export_success_marker="")
                yield replace(step, unverified_reason=reason)


def _copy_consequences(copies: Sequence[ReplacedCopy]) -> Iterator[Consequence]:
    for copy in copies[:_MAX_LISTED_COPIES]:
        details = f"{text.change_text(copy)}: {copy.brick}, {short_time(copy.time)}. {text.facts_text(copy)}"
        yield Consequence(Severity.INFO, printable(copy.path), details)
    if count := len(copies[_MAX_LISTED_COPIES:]):
        yield Consequence(Severity.INFO, ngettext("and {n} more file", "and {n} more files", count).format(n=count))
