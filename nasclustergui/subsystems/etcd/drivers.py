"""The lookup tables of the functions that carry out etcd's plan steps.

Each listed module may define these tables, which `DRIVERS` merges:
    PRECONDITIONS: Preconditions that are tested just before a step runs.
    COMMAND_RUNNERS: Functions that perform a step's command.
    TASK_WAITERS: Functions that wait for the work that the command has started.
    VERIFIERS: Functions that read back the step's effect afterwards.
"""

from __future__ import annotations

from nasclustergui.session.driver_tables import DriverTables

DRIVERS = DriverTables(
    "nasclustergui.subsystems.etcd",
    "changes.driver",
    "members.driver",
    "node_roles.driver",
    "coordination.driver",
    "access.driver",
    "registration",
    "verifiers",
)
