"""The modules that check, wait for and verify Ceph's plan steps.

The manager calls `PRECONDITIONS[step.precondition](manager, step, job)`,
`TASK_WAITERS[step.background_task](manager, step, job)` and
`VERIFIERS[condition.verifier](manager, condition.args, job)`.
"""

from __future__ import annotations

from nasclustergui.session.driver_tables import DriverTables

DRIVERS = DriverTables(
    "nasclustergui.subsystems.ceph",
    "lifecycle",
    "flags.driver",
    "images.driver",
    "metrics.driver",
    "osds.driver",
    "pools.driver",
)
