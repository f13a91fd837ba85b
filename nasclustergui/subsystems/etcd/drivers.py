"""The modules that check, run and wait for etcd's plan steps."""

from nasclustergui.execution.checks import CheckTable
from nasclustergui.session.driver_tables import DriverTables

_PACKAGE = "nasclustergui.subsystems.etcd"
CHECKS = CheckTable(
    _PACKAGE,
    "access.checks",
    "changes.checks",
    "coordination.checks",
    "diagnosis.checks",
    "members.checks",
    "node_roles.checks",
)
DRIVERS = DriverTables(
    _PACKAGE,
    "changes.driver",
    "members.driver",
    "node_roles.driver",
    "coordination.driver",
    "access.driver",
    "registration",
)
