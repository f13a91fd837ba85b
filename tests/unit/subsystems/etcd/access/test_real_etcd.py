"""Tests of users, roles and authentication against a real etcd with TLS."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from nasclustergui.core.command import Command, Secret
from nasclustergui.core.errors import InvalidInput, StoreError
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.execution.verification import wait_for_postconditions
from nasclustergui.remote.etcd.certs import common_name, endpoint_states, own_files
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.subsystems.etcd.access import commands, plans
from nasclustergui.subsystems.etcd.access.model import AccessState, build_permission
from nasclustergui.subsystems.etcd.access.plans import AuthPasswords, plan_disable_auth, plan_enable_auth
from nasclustergui.subsystems.etcd.access.read import read_access
from nasclustergui.subsystems.etcd.manager import EtcdManager
from tests.support.etcd_cluster import NO_NODES, EtcdCluster, Pki, require_etcd

pytestmark = pytest.mark.extended

ROOT_PASSWORD = Secret("the-root-password")


@pytest.fixture
def cluster(tmp_path: Path) -> Iterator[EtcdCluster]:
    """One member that requires client certificates."""
    require_etcd()
    made = EtcdCluster(tmp_path, Pki(tmp_path / "pki"), size=1)
    try:
        made.start_all()
        yield made
    finally:
        made.stop()


def manager(cluster: EtcdCluster, certificate: str, user: str = "", password: Secret | None = None) -> EtcdManager:
    pki = cluster.pki
    if not Path(pki.path(f"{certificate}.crt")).exists():
        pki.sign(certificate)
    files = {"ca": pki.path("ca.crt"), "cert": pki.path(f"{certificate}.crt"), "key": pki.path(f"{certificate}.key")}
    return EtcdManager(EtcdClient(EtcdProfile(cluster.endpoints, **files, user=user), password), {}, NO_NODES)


def run_plan(etcd: EtcdManager, plan: Plan) -> None:
    """Run a plan's steps as the executor would."""
    for step in plan.steps:
        etcd.check_precondition(step, Job("test"))
        etcd.run(step.node, step.command, Job("test"))
        wait_for_postconditions(step.postconditions, step, {"etcd": etcd}, Job("test"))


def current_access(etcd: EtcdManager) -> AccessState:
    return read_access(etcd.store, Job("look"))


def test_enable_auth_with_certificate_login_causes_no_lockout(cluster: EtcdCluster) -> None:
    etcd = manager(cluster, "nasadmin")
    try:
        access = current_access(etcd)
        assert (access.auth_enabled, access.profile_user, access.uses_certificate_login, access.users) == (
            False,
            "nasadmin",
            True,
            (),
        )
        with pytest.raises(StoreError, match="Authentication is disabled in etcd"):
            etcd.store.log_in("root", ROOT_PASSWORD)
        run_plan(etcd, plan_enable_auth(access, "lab", AuthPasswords(ROOT_PASSWORD)))
        access = current_access(etcd)
        assert access.auth_enabled
        assert access.error is not None
        assert access.error.permission_denied
        with pytest.raises(StoreError, match="rejected the user root") as refused:
            etcd.store.log_in("root", Secret("wrong"))
        assert refused.value.login_failed
        assert etcd.store.admin_login.user == ""
        etcd.store.log_in("root", ROOT_PASSWORD)
        access = current_access(etcd)
        assert [(user.name, user.roles) for user in access.users] == [("nasadmin", ("nasadmin",)), ("root", ("root",))]
        etcd.store.client.put("/cluster/x", "1")
        with pytest.raises(StoreError, match="does not have permission"):
            etcd.store.client.put("/other", "1")
        with pytest.raises(InvalidInput, match="lock itself out"):
            plans.plan_delete_user(access, "lab", "nasadmin")
        run_plan(etcd, plan_disable_auth(access, "lab"))
        assert current_access(etcd).auth_enabled is False
        etcd.store.client.put("/other", "1")
    finally:
        etcd.store.admin_login.close()
        etcd.store.client.close()


def test_auth_is_disabled_again_if_the_profile_password_is_wrong(cluster: EtcdCluster) -> None:
    etcd = manager(cluster, "workstation", "nas", Secret("wrong"))
    try:
        run_plan(etcd, plans.plan_add_user(current_access(etcd), "lab", "nas", Secret("right"), ()))
        with pytest.raises(StoreError, match="could not read") as told:
            run_plan(etcd, plan_enable_auth(current_access(etcd), "lab", AuthPasswords(ROOT_PASSWORD)))
        assert "nobody is locked out" in told.value.hint
        assert current_access(etcd).auth_enabled is False
        etcd.store.client.use_password(Secret("right"))
        run_plan(etcd, plan_enable_auth(current_access(etcd), "lab", AuthPasswords(ROOT_PASSWORD)))
        etcd.store.client.put("/cluster/x", "1")
        etcd.store.log_in("root", ROOT_PASSWORD)
        run_plan(etcd, plans.plan_change_password(current_access(etcd), "lab", "nas", Secret("newer")))
        etcd.store.client.put("/cluster/x", "2")
    finally:
        etcd.store.admin_login.close()
        etcd.store.client.close()


def test_roles_and_permissions_round_trip(cluster: EtcdCluster) -> None:
    etcd = manager(cluster, "server")
    wanted = (
        build_permission("readwrite", "prefix", "/cluster/"),
        build_permission("read", "key", "/one"),
        build_permission("write", "range", "/a", "/b"),
        build_permission("read", "all", ""),
    )
    try:
        run_plan(etcd, plans.plan_add_role(current_access(etcd), "lab", "nas", wanted))
        assert set(current_access(etcd).roles[0].permissions) == set(wanted)
        for each in wanted:
            run_plan(etcd, plans.plan_revoke_permission(current_access(etcd), "lab", "nas", each))
        assert current_access(etcd).roles[0].permissions == ()
        odd = build_permission("read", "prefix", "/b\udcff")
        run_plan(etcd, plans.plan_grant_permission(current_access(etcd), "lab", "nas", odd))
        assert current_access(etcd).roles[0].permissions == (odd,)
        with pytest.raises(InvalidInput, match="contains binary keys"):
            run_plan(etcd, plans.plan_revoke_permission(current_access(etcd), "lab", "nas", odd))
        run_plan(etcd, plans.plan_add_user(current_access(etcd), "lab", "certificate", None, ("nas",)))
        assert current_access(etcd).users_with_role("nas") == ("certificate",)
        run_plan(etcd, plans.plan_revoke_role(current_access(etcd), "lab", "certificate", "nas"))
        run_plan(etcd, plans.plan_delete_user(current_access(etcd), "lab", "certificate"))
        run_plan(etcd, plans.plan_delete_role(current_access(etcd), "lab", "nas"))
        assert (current_access(etcd).users, current_access(etcd).roles) == ((), ())
        with pytest.raises(StoreError, match="user no longer exists"):
            etcd.run("", commands.user_delete("nobody"), Job("test"))
    finally:
        etcd.store.client.close()


def test_endpoint_tls_state(cluster: EtcdCluster) -> None:
    etcd = manager(cluster, "nasadmin")
    try:
        (state,) = endpoint_states(etcd.store.client)
        assert (state.encrypted, state.requires_client_cert, state.read_error) == (True, True, "")
        assert state.certificate is not None
        assert "127.0.0.1" in state.certificate.alt_names
        profile = etcd.store.client.profile
        assert common_name(profile) == "nasadmin"
        assert [(f.kind, bool(f.certificate)) for f in own_files(etcd.store.client)] == [("cert", True), ("ca", True)]
    finally:
        etcd.store.client.close()


def test_endpoint_that_needs_no_client_certificate(tmp_path: Path) -> None:
    require_etcd()
    made = EtcdCluster(tmp_path, Pki(tmp_path / "pki"), size=1, client_auth=False)
    made.start_all()
    etcd = manager(made, "nasadmin")
    try:
        (state,) = endpoint_states(etcd.store.client)
        assert (state.encrypted, state.requires_client_cert) == (True, False)
    finally:
        etcd.store.client.close()
        made.stop()


def test_password_is_never_a_command_argument() -> None:
    made = (
        commands.user_add("x", ROOT_PASSWORD),
        commands.user_change_password("x", ROOT_PASSWORD),
        commands.auth_enable(ROOT_PASSWORD),
    )
    assert all(str(ROOT_PASSWORD.reveal()) not in f"{one} {one!r}" for one in made)
    assert isinstance(made[0], Command)
