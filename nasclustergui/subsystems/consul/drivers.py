"""The modules that check, run, wait for and verify the steps of Consul plans."""

from __future__ import annotations

from nasclustergui.session.driver_tables import DriverTables

DRIVERS = DriverTables(
    "nasclustergui.subsystems.consul",
    "keys.driver",
    "driver",
    "maintenance.driver",
    "members.driver",
    "recovery.driver",
    "services.driver",
    "sessions.driver",
    "snapshots.driver",
    "coordination.driver",
    "membership.driver",
)
