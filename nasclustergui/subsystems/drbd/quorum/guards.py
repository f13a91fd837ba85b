"""Keep plans from taking quorum away from a primary."""

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import join_sentences
from nasclustergui.core.plan import Consequence
from nasclustergui.subsystems.drbd.model import Resource
from nasclustergui.subsystems.drbd.quorum.effects import quorum_effects
from nasclustergui.subsystems.drbd.quorum.forecast import QuorumForecast, ResourceChange


def check_quorum(resource: Resource, *changes: ResourceChange) -> list[Consequence]:
    """Raise InvalidInput if one of the changes would stop a working primary. Otherwise return a warning, if any.

    A primary that has already lost quorum does not prevent the repairs that bring it back.
    """
    warnings = []
    for change in changes:
        primaries = QuorumForecast(resource, change).remaining_primaries
        for effect in quorum_effects(resource, change):
            if any(primary.has_quorum for primary in primaries):
                raise InvalidInput(f"{effect.title}.", hint=join_sentences(effect.text, effect.advice))
            warnings.append(Consequence(Severity.WARN, effect.title, effect.text))
    return warnings[:1]
