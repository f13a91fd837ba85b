"""The modules that run and wait for the steps of Consul plans."""

from nasclustergui.session.driver_tables import DriverTables

DRIVERS = DriverTables(
    "nasclustergui.subsystems.consul",
    "keys.driver",
    "driver",
    "maintenance.driver",
    "snapshots.driver",
    "coordination.driver",
    "membership.driver",
)
