"""Lets one subsystem limit a directory on the volumes of another."""

from typing import Protocol

from nasclustergui.core.plan import Plan


class VolumeQuotas(Protocol):
    """A reading of one volume's quotas. As an argument of a planning function, it is read again with the others."""

    def size_limit_plans(self, path: str, size: int) -> list[Plan]:
        """Return the plans that are still needed to limit a directory to `size` bytes, or with 0 to lift its limit."""

    def user_limit_plans(self) -> list[Plan]:
        """Return the plans that are still needed before a node can give home folders limits that hold closely."""
