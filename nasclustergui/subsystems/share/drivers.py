"""The modules that check, wait for and verify the steps of share plans."""

from nasclustergui.session.driver_tables import DriverTables

DRIVERS = DriverTables(
    "nasclustergui.subsystems.share",
    "ctdb.driver",
    "sessions.driver",
    "smb.driver",
    "users.driver",
)
