"""Lets one subsystem change the options of another's volumes."""

from collections.abc import Mapping
from typing import Protocol

from nasclustergui.core.plan import Plan


class VolumeOptions(Protocol):
    """A reading of one volume's options. As an argument of a planning function, it is read again with the others."""

    def change_plan(self, values: Mapping[str, str | None]) -> Plan | None:
        """Return the plan that sets these options and resets those that are None, or None if nothing would change."""
