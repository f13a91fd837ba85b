"""Example plans that add space."""

from collections.abc import Iterator

from nasclustergui.core.plan import Plan
from tests.support.add_space import space_facts


def examples() -> Iterator[Plan]:
    for volume in space_facts().volumes:
        yield volume.plan(volume.candidates())
