"""Tests with etcd releases that hide information from non-root users, emulated by a proxy before a real member."""

from collections.abc import Callable, Iterator
from contextlib import ExitStack

import pytest

from nasclustergui.core.command import Secret
from nasclustergui.core.job import Job
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.remote.etcd.rpc import etcd_protos
from nasclustergui.remote.etcd.types import Alarm
from nasclustergui.subsystems.etcd.coordination.holdings import HeldLeaseKind, acquire
from nasclustergui.subsystems.etcd.coordination.read import read_coordination
from nasclustergui.subsystems.etcd.health import problems
from nasclustergui.subsystems.etcd.manager import EtcdManager
from nasclustergui.subsystems.etcd.model import EtcdState, root_only_info_text
from tests.support.etcd_cluster import NO_NODES, EtcdCluster, Pki, free_ports, require_etcd, wait_for
from tests.support.etcd_proxy import ROOT_ONLY_BY_RELEASE, RestrictingProxy

Login = Callable[[str], EtcdManager]


@pytest.fixture(scope="module")
def guard(tmp_path_factory: pytest.TempPathFactory) -> Iterator[RestrictingProxy]:
    """One member with users: root, and `nas`, restricted to /cluster/."""
    require_etcd()
    folder = tmp_path_factory.mktemp("guarded")
    (port,) = free_ports(1)
    advertised = (f"--advertise-client-urls=http://127.0.0.1:{port}",)
    member = EtcdCluster(folder / "etcd", Pki(folder / "pki"), size=1, client_auth=False, extra=advertised)
    with ExitStack() as stack:
        stack.callback(member.stop)
        member.start_all()
        add_users(EtcdClient(EtcdProfile(member.endpoints, member.pki.path("ca.crt"))))
        made = RestrictingProxy(port, member.endpoint(0).removeprefix("https://"), member.pki.path("ca.crt"), "3.5.32")
        stack.callback(made.stop)
        yield made


def add_users(client: EtcdClient) -> None:
    client.get("/x", timeout_seconds=20)
    m = etcd_protos()
    client._call("Auth.RoleAdd", m.AuthRoleAddRequest(name="nas"))
    grant = m.AuthRoleGrantPermissionRequest(name="nas")
    grant.perm.permType = 2
    grant.perm.key = b"/cluster/"
    grant.perm.range_end = b"/cluster0"
    client._call("Auth.RoleGrantPermission", grant)
    for user, role in (("root", "root"), ("nas", "nas")):
        client._call("Auth.UserAdd", m.AuthUserAddRequest(name=user, password=f"{user}-pw"))
        client._call("Auth.UserGrantRole", m.AuthUserGrantRoleRequest(user=user, role=role))
    client._call("Auth.AuthEnable", m.AuthEnableRequest())
    client.close()


@pytest.fixture
def login(guard: RestrictingProxy) -> Iterator[Login]:
    made: list[EtcdManager] = []

    def log_in(user: str) -> EtcdManager:
        client = EtcdClient(EtcdProfile((guard.url,), user=user), Secret(f"{user}-pw"))
        made.append(EtcdManager(client, {"127.0.0.1": "node1"}, NO_NODES))
        return made[-1]

    yield log_in
    for each in made:
        each.store.held_leases.close()
        each.store.admin_login.close()
        each.store.client.close()


def visibility(state: EtcdState) -> tuple[bool, bool, str]:
    """Return (has a leader, the leader is known, description of what is hidden)."""
    return state.has_leader, state.leader is not None, root_only_info_text(state)


@pytest.mark.parametrize("release", ROOT_ONLY_BY_RELEASE)
def test_root_sees_everything(guard: RestrictingProxy, login: Login, release: str) -> None:
    guard.release = release
    state = login("root").read()
    assert visibility(state) == (True, True, "")
    assert (state.quorum.online_voters, state.alarms_require_root, [m.node for m in state.members]) == (
        1,
        False,
        ["node1"],
    )


def test_any_user_sees_the_status_in_3_5_32(guard: RestrictingProxy, login: Login) -> None:
    guard.release = "3.5.32"
    assert visibility(login("nas").read()) == (True, True, "")


def test_members_are_listed_if_only_the_status_is_restricted(guard: RestrictingProxy, login: Login) -> None:
    guard.release = "3.5.31"
    etcd = login("nas")
    state = etcd.read()
    assert visibility(state) == (True, False, "Only etcd's root user may see the leader and the database sizes.")
    assert [(m.healthy, m.status_requires_root, m.version) for m in state.members] == [(True, True, "")]
    assert problems(state) == ()  # alarms are listed separately, and there are none
    etcd.store.log_in("root", Secret("root-pw"))
    assert visibility(etcd.read()) == (True, True, "")


def test_registrations_are_read_if_the_member_list_is_restricted(guard: RestrictingProxy, login: Login) -> None:
    guard.release = "3.5.28"
    etcd = login("nas")
    etcd.store.client.put("/cluster/nodes/node1/role", "manager", lease=etcd.store.client.grant_lease(60))
    state = etcd.read()
    assert visibility(state)[:2] == (True, False)
    assert "Only etcd's root user may see the members" in root_only_info_text(state)
    assert [each.name for each in state.registrations] == ["node1"]
    (said,) = problems(state)
    assert said.title == "Only etcd's root user may see alarms"
    etcd.store.log_in("root", Secret("root-pw"))
    assert visibility(etcd.read()) == (True, True, "")


def test_alarms_are_listed_if_the_status_is_restricted(guard: RestrictingProxy, login: Login) -> None:
    guard.release = "3.5.31"
    root = login("root")
    m = etcd_protos()
    number = root.read().members[0].id
    root.store.client._call("Maintenance.Alarm", m.AlarmRequest(action=1, memberID=number, alarm=1))
    try:
        assert [alarm.kind for alarm in login("nas").read().alarms] == ["NOSPACE"]
    finally:
        root.store.client.disarm(Alarm(number, "NOSPACE"))


def test_locks_are_shown_if_leases_may_not_be_listed(guard: RestrictingProxy, login: Login) -> None:
    guard.release = "3.5.32"
    etcd = login("nas")
    root = login("root")
    job = Job("x")
    held = acquire(
        etcd.store.client,
        held_leases=etcd.store.held_leases,
        kind=HeldLeaseKind.LOCK,
        name="/cluster/locks/backup",
        ttl=30,
        job=job,
    )
    foreign = acquire(
        root.store.client, held_leases=root.store.held_leases, kind=HeldLeaseKind.LOCK, name="/other", ttl=30, job=job
    )
    seen = read_coordination(etcd.store, job)
    assert (seen.leases_error, seen.only_readable_leases) == (None, True)
    assert [(queue.name, queue.contenders[0].lease) for queue in seen.contender_queues] == [
        ("/cluster/locks/backup", held.lease)
    ]
    life = next(life for life in seen.leases if life.id == held.lease)
    assert (life.granted_ttl, life.keys) == (30, (held.key,))
    etcd.store.log_in("root", Secret("root-pw"))
    seen = read_coordination(etcd.store, job)
    assert not seen.only_readable_leases
    assert {held.lease, foreign.lease} <= {life.id for life in seen.leases}


def test_watch_works_through_the_proxy(guard: RestrictingProxy, login: Login) -> None:
    client = login("nas").store.client
    seen = []
    client.watch_prefix("/cluster/watched/", seen.extend, start_revision=1)
    client.put("/cluster/watched/k", "1")
    wait_for(lambda: seen)
