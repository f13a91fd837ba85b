"""What there is to know of the bells: which nodes have one, and whether it rings."""

from collections.abc import Mapping
from dataclasses import dataclass, field


@dataclass(frozen=True)
class BellState:
    """Node → whether its bell rings."""

    bells: Mapping[str, bool] = field(default_factory=dict)
