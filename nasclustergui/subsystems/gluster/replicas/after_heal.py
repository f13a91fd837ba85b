"""What follows from copies that have not been compared since a brick missed changes. No I/O."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.text import printable
from nasclustergui.subsystems.gluster.brick_health import volume_problem
from nasclustergui.subsystems.gluster.model import REPLICATED_TYPES, Brick, Volume
from nasclustergui.subsystems.gluster.quota.blocked_heals import heals_can_leave_empty_directories
from nasclustergui.subsystems.gluster.replicas.model import HealIndex, HealWatch


def uncompared_sets(volume: Volume) -> list[tuple[Brick, ...]]:
    """Return the sets that have missed changes since their last comparison.

    Without the nodes' program, GlusterFS's own heal is trusted, unless it is known to lose files.
    """
    indexes = volume.verification.heal_indexes
    has_program = any(index.watch is not HealWatch.MISSING for index in indexes)
    if volume.type not in REPLICATED_TYPES or not (has_program or heals_can_leave_empty_directories(volume)):
        return []
    return [bricks for bricks in volume.brick_sets if not all(index.is_covered for index in indexes_of(volume, bricks))]


def indexes_of(volume: Volume, bricks: Sequence[Brick]) -> list[HealIndex]:
    names = {brick.name for brick in bricks}
    return [index for index in volume.verification.heal_indexes if index.brick in names]


def why_no_comparison(volume: Volume, bricks: Sequence[Brick]) -> str:
    """Return what keeps the nodes from ever comparing these bricks, or ""."""
    nodes = nodes_without_watch(volume, bricks)
    text = _("The program that compares them is missing, outdated or stopped on {nodes}.")
    return text.format(nodes=summarize_names(nodes)) if nodes else ""


def nodes_without_watch(volume: Volume, bricks: Sequence[Brick]) -> list[str]:
    idle = {index.brick for index in indexes_of(volume, bricks) if index.watch is not HealWatch.RUNNING}
    return sorted({brick.node for brick in bricks if brick.name in idle})


def uncompared_title(volume: Volume) -> str:
    return _("The copies of {volume} have not been compared since a brick was away").format(volume=volume.name)


def progress_title(volume: Volume) -> str:
    """It changes while a long comparison advances, which tells a plan to keep waiting."""
    if any(index.has_pending_heals for index in volume.verification.heal_indexes):
        return uncompared_title(volume)
    if path := next((report.comparing for report in volume.verification.sets if report.comparing), ""):
        text = _("The copies of {volume} are being compared, now at {path}")
        return text.format(volume=volume.name, path=printable(path))
    return _("The copies of {volume} are being compared").format(volume=volume.name)


def update_advice() -> str:
    return _("Update it: nasclustergui cluster upgrade")


def comparison_problems(volume: Volume) -> Iterator[Problem]:
    uncompared = uncompared_sets(volume)
    is_needed = bool(uncompared) or heals_can_leave_empty_directories(volume)
    if is_needed and (reason := why_no_comparison(volume, volume.bricks)):
        title = _("Volume {volume}: the copies are not compared after an outage")
        risk = _("A folder that is moved while a brick is away can come back empty on that brick.")
        text = join_sentences(reason, risk if heals_can_leave_empty_directories(volume) else "")
        action = Action("cluster.update", subject="", label=_("Update cluster…"))
        yield volume_problem(volume, "no-comparison", Severity.WARN, title, text, (update_advice(),), action)
    elif not volume.heal_pending and any(all(brick.online for brick in bricks) for bricks in uncompared):
        title = _("Volume {volume}: the copies are being compared")
        text = _("A brick has missed changes. When they are healed, the nodes check that nothing is left out.")
        advice = _("Wait until that has ended before you reboot a node or change a brick.")
        action = Action("gluster.verify", volume.name, _("Show verification"))
        yield volume_problem(volume, "comparing", Severity.BUSY, title, text, (advice,), action)


def comparison_effect(volume: Volume, leaving: Sequence[Brick]) -> FailureEffect | None:
    """Return why the volume cannot do without these bricks yet."""
    sets = [bricks for bricks in uncompared_sets(volume) if any(brick in leaving for brick in bricks)]
    if not sets:
        return None
    bricks = [brick for brick_set in sets for brick in brick_set]
    text = _("Zero pending heals do not prove that the remaining bricks have all files.")
    if reason := why_no_comparison(volume, bricks):
        return FailureEffect(Harm.UNKNOWN, uncompared_title(volume), join_sentences(text, reason), update_advice())
    if offline := [brick.name for brick in bricks if brick.online is False]:
        advice = _("Bring {nodes} back online first.").format(nodes=summarize_names(offline))
        return FailureEffect(Harm.UNKNOWN, uncompared_title(volume), text, advice)
    text = join_sentences(text, printable(volume.verification.error))
    return FailureEffect(Harm.UNKNOWN, progress_title(volume), text, temporary=True)
