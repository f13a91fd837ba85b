"""The administrators' part in the plans for new nodes."""

from dataclasses import dataclass

from nasclustergui.core.plan import Consequence, Step


@dataclass(frozen=True)
class KeyAdmission:
    """What a plan for new nodes adds so that all administrators can log in to them."""

    steps: tuple[Step, ...] = ()
    consequences: tuple[Consequence, ...] = ()
