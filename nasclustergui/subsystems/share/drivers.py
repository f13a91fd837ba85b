"""The modules that check, wait for and verify the steps of share plans."""

from nasclustergui.session.driver_tables import DriverTables

DRIVER_TABLES = DriverTables(
    "nasclustergui.subsystems.share",
    "ctdb.driver",
    "sessions.driver",
    "smb.driver",
    "users.driver",
)
