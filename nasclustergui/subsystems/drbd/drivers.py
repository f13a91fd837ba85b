"""The modules that check, wait for and verify the steps of DRBD plans."""

from __future__ import annotations

from nasclustergui.session.driver_tables import DriverTables

DRIVERS = DriverTables("nasclustergui.subsystems.drbd", "driver")
