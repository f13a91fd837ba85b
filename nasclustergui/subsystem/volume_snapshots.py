"""Lets one subsystem take a snapshot of another's volume."""

from typing import Protocol

from nasclustergui.core.plan import Plan


class VolumeSnapshots(Protocol):
    """A reading of one volume's snapshots. As an argument of a planning function, it is read again with the others."""

    def precaution_plan(self, label: str) -> Plan:
        """Plan a snapshot before a risky change. Raises InvalidInput if that is impossible, or would cost another."""
