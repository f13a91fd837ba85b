"""Debian 13's managers without the workaround for bcrypt."""

from dataclasses import replace

from nasclustergui.subsystems.ceph.model import CephState, HealthCheck, HealthStatus
from tests.recorded.ceph_states import healthy

PYO3_ERROR = "PyO3 modules do not yet support subinterpreters, see https://github.com/PyO3/pyo3/issues/576"


def with_failed_modules() -> CephState:
    state = healthy()
    details = tuple(f"Module '{name}' has failed dependency: {PYO3_ERROR}" for name in ("balancer", "pg_autoscaler"))
    check = HealthCheck(
        "MGR_MODULE_DEPENDENCY", HealthStatus.WARNING, "2 mgr modules have failed dependencies", details
    )
    return replace(
        state,
        health=HealthStatus.WARNING,
        checks=(check,),
        daemons=tuple(replace(manager, fails_on_bcrypt=True) for manager in state.daemons),
        pools=tuple(replace(pool, autoscale_mode="on") for pool in state.pools),
    )


TROUBLES = {"Ceph's managers cannot load their modules": with_failed_modules()}
