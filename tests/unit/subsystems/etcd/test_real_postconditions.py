"""Tests against a real etcd that each postcondition fails before its command has run and holds afterwards."""

from dataclasses import replace

import pytest

from nasclustergui.core.cluster_lock import LockHolder
from nasclustergui.core.command import Secret
from nasclustergui.core.job import Job
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.execution.verification import wait_for_postconditions
from nasclustergui.keyvalue.cluster_lock.model import LOCK_KEY, plan_break_lock
from nasclustergui.keyvalue.keys import plans as keys
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.remote.etcd.metrics import active_peers
from nasclustergui.remote.etcd.users import Permission
from nasclustergui.subsystems.etcd.access import plans as access
from nasclustergui.subsystems.etcd.access.read import read_access
from nasclustergui.subsystems.etcd.coordination import plans as coordination
from nasclustergui.subsystems.etcd.manager import EtcdManager
from nasclustergui.subsystems.etcd.members import plans as members
from tests.support.etcd_cluster import NO_NODES, EtcdCluster, Pki, require_etcd, wait_for

JOB = Job("test", unlisted=True)


@pytest.fixture(scope="module")
def etcd(tmp_path_factory):
    require_etcd()
    pki = Pki(tmp_path_factory.mktemp("etcd") / "pki")
    pki.sign("root")
    cluster = EtcdCluster(tmp_path_factory.mktemp("three"), pki)
    try:
        cluster.start_all()
        files = {"ca": pki.path("ca.crt"), "cert": pki.path("root.crt"), "key": pki.path("root.key")}
        manager = EtcdManager(EtcdClient(EtcdProfile(cluster.endpoints, **files)), {}, NO_NODES)
        wait_for(lambda: all(status.leader_id for status in manager.store.client.statuses()), 60)
        yield manager
        manager.store.held_leases.close()
        manager.store.client.close()
    finally:
        cluster.stop()


def run_and_verify(etcd, plan):
    for step in plan.steps:
        (condition,) = step.postconditions
        assert etcd.verify(condition, step, JOB), f"holds before the step: {condition.description}"
        etcd.run(step.node, step.command, JOB)
        wait_for_postconditions(step.postconditions, step, {"etcd": etcd}, JOB)


def test_keys(etcd):
    client = etcd.store.client
    run_and_verify(etcd, keys.plan_create(b"/app/colour", b"red", "lab"))
    run_and_verify(etcd, keys.plan_save(b"/app/colour", client.get("/app/colour"), b"\xffblue", "lab"))
    run_and_verify(etcd, keys.plan_rename(client.get("/app/colour"), b"/app/color", "lab"))
    run_and_verify(etcd, keys.plan_delete(client.get("/app/color"), "lab"))


def test_key_overwritten_by_another_client_is_named(etcd):
    (step,) = keys.plan_create(b"/app/owned", b"mine", "lab").steps
    etcd.run("", step.command, JOB)
    etcd.store.client.put("/app/owned", "theirs")
    assert (
        etcd.verify(step.postconditions[0], step, JOB) == "Another client has written to etcd since then: /app/owned."
    )


def test_broken_lock_may_be_reacquired_immediately(etcd):
    client = etcd.store.client
    client.put(LOCK_KEY, "first")
    plan = plan_break_lock(LockHolder("admin", "1", create_revision=client.get(LOCK_KEY).create_revision), "lab")
    run_and_verify(etcd, plan)
    client.put(LOCK_KEY, "second")
    assert etcd.verify(plan.steps[0].postconditions[0], plan.steps[0], JOB) == ""


def test_users_and_roles(etcd):
    def now():
        return read_access(etcd.store, JOB)

    read_app = Permission("read", b"/app/", b"/app0")
    run_and_verify(etcd, access.plan_add_role(now(), "lab", "reader", (read_app,)))
    run_and_verify(etcd, access.plan_grant_permission(now(), "lab", "reader", replace(read_app, kind="readwrite")))
    run_and_verify(etcd, access.plan_add_user(now(), "lab", "app", Secret("correct horse"), ("reader",)))
    run_and_verify(etcd, access.plan_revoke_role(now(), "lab", "app", "reader"))
    run_and_verify(etcd, access.plan_revoke_permission(now(), "lab", "reader", read_app))
    run_and_verify(etcd, access.plan_delete_role(now(), "lab", "reader"))
    run_and_verify(etcd, access.plan_delete_user(now(), "lab", "app"))


def test_leases_locks_and_elections(etcd):
    client = etcd.store.client
    run_and_verify(etcd, coordination.plan_revoke_lease("lab", client.time_to_live(client.grant_lease(600))))
    run_and_verify(etcd, coordination.plan_lock("lab", "backup", 60))
    run_and_verify(etcd, coordination.plan_elect("lab", "scheduler", "desk"))


def test_members_and_history(etcd):
    for value in "abc":
        etcd.store.client.put("/app/counter", value)
    run_and_verify(etcd, members.plan_compact(etcd.read(), "lab", keep=1))
    state = etcd.read()
    run_and_verify(
        etcd, members.plan_move_leader(state, "lab", next(each for each in state.members if not each.is_leader))
    )
    run_and_verify(etcd, members.plan_add_member(etcd.read(), "lab", "new", ["127.0.0.1:9"]))
    state = etcd.read()
    run_and_verify(
        etcd, members.plan_remove_member(state, "lab", next(each for each in state.members if each.is_learner))
    )


def test_each_member_reports_the_others_as_active_peers(etcd):
    everybody = etcd.read().members
    for member in everybody:
        others = {other.id for other in everybody if other is not member}
        assert active_peers(etcd.store.client.profile, member.endpoint) == others
