"""Example plans that concern the whole cluster: maintenance, reboot, configuration drift."""

from dataclasses import replace
from functools import partial

from nasclustergui.cluster.drift import report as drift
from nasclustergui.cluster.drift.node_settings import plan_set_timezone
from nasclustergui.cluster.drift.samba_names import plan_set_samba_name
from nasclustergui.cluster.impact.engine import SubsystemEffect
from nasclustergui.cluster.maintenance.model import MaintenanceRecord, MaintenanceWork
from nasclustergui.cluster.maintenance.plans import plan_end_maintenance, plan_maintenance, plan_resume_maintenance
from nasclustergui.cluster.reboot.boot_readiness import plan_enable_unit, plan_prepare_reboot
from nasclustergui.cluster.reboot.decision import RebootAnswer, RebootDecision
from nasclustergui.core.drift import Drift, DriftIgnoreEntry
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.keyvalue.central_config import WORKGROUP_KEY
from tests.unit.cluster.maintenance.test_plans import BOOTS, FACTS, REBOOT

CLUSTER = "lab"


def examples():
    yield plan_maintenance(FACTS, ["node2"], REBOOT)
    yield plan_maintenance(replace(FACTS, records=None), ["node4"], MaintenanceWork(command="sync"))
    interrupted = replace(
        FACTS, records={"node2": MaintenanceRecord(REBOOT, 1000.0, BOOTS["node2"])}, boot_ids=BOOTS | {"node2": "new"}
    )
    yield plan_resume_maintenance(interrupted)
    yield plan_end_maintenance(interrupted)

    remedies = [partial(plan_enable_unit, "node1", unit, CLUSTER) for unit in ("etcd.service", "glusterd.service")]
    reasons = tuple(
        SubsystemEffect("nodes", FailureEffect(Harm.OUTAGE, "It would not start", remedy_plan_factory=remedy))
        for remedy in remedies
    )
    yield plan_prepare_reboot(RebootDecision(("node1",), RebootAnswer.NO, "", reasons), CLUSTER)

    zone = Drift(
        "zone", "Time zone", enforce_plan_factory=partial(plan_set_timezone, "node1", "Europe/Berlin", "Etc/UTC")
    )
    workgroup = Drift(
        "workgroup",
        "Workgroup",
        adopt_plan_factory=partial(plan_set_samba_name, WORKGROUP_KEY, {"node1": "HOME"}, "OFFICE"),
    )
    ignored = Drift("versions", "Versions", ignore_entry=DriftIgnoreEntry("admin", 1000.0, "upgrade under way"))
    for shared in (True, False):
        found = drift.DriftReport((zone, workgroup, ignored), store=StoreKind.ETCD if shared else None)
        yield drift.plan_enforce(found, "zone", CLUSTER)
        yield drift.plan_adopt(found, "workgroup", CLUSTER)
        yield drift.plan_ignore(found, "zone", "admin", "it moves next week", CLUSTER)
        yield drift.plan_unignore(found, "versions", CLUSTER)
