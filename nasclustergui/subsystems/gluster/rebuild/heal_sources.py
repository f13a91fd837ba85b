"""Decide whether the rest of a set can fill a brick, by what those bricks hold. No I/O."""

from collections.abc import Sequence

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.model import Brick, VolumeType
from nasclustergui.subsystems.gluster.quorum_rules import has_current_data
from nasclustergui.subsystems.gluster.rebuild.model import BrickSlot, PeerRebuildFacts


def require_heal_sources(facts: PeerRebuildFacts, slot: BrickSlot) -> None:
    """Raise InvalidInput if too few bricks are online, current and trusted. An emptied one is not waited for."""
    volume = slot.volume
    sources = [brick for brick in slot.partners if brick.name in facts.references and brick.online is not False]
    has_enough_data = sum(not brick.arbiter for brick in sources) >= volume.data_bricks_per_set
    known_count = len(sources) + sum(_is_emptied(facts, brick) for brick in slot.partners)
    if not has_enough_data or 2 * known_count < volume.set_size:
        text = _("Too few other bricks are online to heal {brick} from.").format(brick=slot.brick.name)
        raise InvalidInput(text, hint=_("Bring the other bricks of its set online first."))
    if not slot.brick.arbiter:
        _require_current_sources(slot, sources)
        _require_trusted_sources(slot, sources)


def can_heal(facts: PeerRebuildFacts, slot: BrickSlot) -> bool:
    """Return whether the whole set will be online. Otherwise its backlog never empties."""
    return all(
        brick.online or (brick.name in facts.references and not _is_emptied(facts, brick)) for brick in slot.partners
    )


def _is_emptied(facts: PeerRebuildFacts, brick: Brick) -> bool:
    return brick.online is False and brick.name in facts.references and facts.references[brick.name].is_blank


def _require_current_sources(slot: BrickSlot, sources: Sequence[Brick]) -> None:
    """Without them, GlusterFS may not even accept the brick's own moved disk."""
    if not has_current_data(slot.volume, sources):
        text = _("{brick} may hold the only good copy of some files: changes are missing on {others}.")
        if slot.volume.type is VolumeType.DISPERSE:
            text = _("Without {brick}, some files may have too few current fragments: changes are missing on {others}.")
        hint = _(
            "Start the old machine and let the heal finish. Or put its disk into a machine with the node's name and "
            "address, and rebuild that. If the disk is lost, check again while no client writes, and see the manual."
        )
        others = ", ".join(brick.name for brick in sources if brick.missing_changes and not brick.arbiter)
        raise InvalidInput(text.format(brick=slot.brick.name, others=others), hint=hint)


def _require_trusted_sources(slot: BrickSlot, sources: Sequence[Brick]) -> None:
    if not has_current_data(slot.volume, (brick for brick in sources if not brick.suspicion)):
        text = _("{brick} may hold the only good copy of some files: other bricks of its set are suspect.")
        hint = _(
            "Start the old machine and let the nodes compare the copies. Or put its disk into a machine with the "
            "node's name and address, and rebuild that. If the disk is lost, accept the remaining copies: "
            "nasclustergui gluster guard dismiss {volume}"
        )
        raise InvalidInput(text.format(brick=slot.brick.name), hint=hint.format(volume=slot.volume.name))
