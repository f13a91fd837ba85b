"""Tests of permission descriptions, access control plans and certificate expiry. They need no etcd."""

import threading
from dataclasses import replace
from unittest.mock import Mock

import pytest

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.plan import Risk
from nasclustergui.core.plan_json import plan_id
from nasclustergui.subsystems.etcd.access import commands, plans
from nasclustergui.subsystems.etcd.access.model import (
    AccessState,
    EtcdRole,
    EtcdUser,
    PasswordStrength,
    build_permission,
    effective_permissions,
    effective_permissions_text,
    password_strength,
    permission_text,
)
from nasclustergui.subsystems.etcd.access.plans import AuthPasswords, plan_disable_auth, plan_enable_auth
from nasclustergui.subsystems.etcd.certificates.expiry import (
    EXPIRY_CHECK_INTERVAL,
    FIRST_RETRY_DELAY,
    CertificateExpiryCache,
    ExpiryReading,
)
from nasclustergui.subsystems.etcd.health import SECONDS_PER_DAY, problems
from nasclustergui.subsystems.etcd.model import EtcdState

CLUSTER_PERMISSION = build_permission("readwrite", "prefix", "/cluster/")
ACCESS = AccessState(
    True,
    (EtcdUser("nasadmin", ("nas",)), EtcdUser("root", ("root",)), EtcdUser("spare", ())),
    (EtcdRole("nas", (CLUSTER_PERMISSION,)), EtcdRole("root")),
    profile_user="nasadmin",
)
SECRET = Secret("a-Secret-of-17-ch")


def titles(plan: object) -> list[str]:
    return [step.title for step in plan.steps]  # type: ignore[attr-defined]


@pytest.mark.parametrize(
    ("kind", "scope", "key", "end", "text"),
    [
        ("readwrite", "prefix", "/cluster/", "", "read and write everything under /cluster/"),
        ("read", "prefix", "/clu", "", "read all keys with the prefix /clu"),
        ("write", "key", "/one", "", "write the key /one"),
        ("read", "range", "/a", "/c", "read the keys from /a up to but excluding /c"),
        ("readwrite", "all", "", "", "read and write all keys"),
    ],
)
def test_permission_text_and_command_round_trip(kind: str, scope: str, key: str, end: str, text: str) -> None:
    made = build_permission(kind, scope, key, end)
    assert permission_text(made) == text
    assert commands.parse_permission(commands.role_grant_permission("nas", made).argv) == ("nas", made)
    role, taken = commands.parse_permission(commands.role_revoke_permission("nas", made).argv)
    assert (role, taken.key, taken.range_end) == ("nas", made.key, made.range_end)


def test_included_permissions_are_omitted() -> None:
    narrow = build_permission("read", "key", "/cluster/x")
    other = build_permission("read", "prefix", "/logs/")
    assert effective_permissions([EtcdRole("a", (narrow, other)), EtcdRole("b", (CLUSTER_PERMISSION,)), None]) == (
        other,
        CLUSTER_PERMISSION,
    )
    assert (
        effective_permissions_text(EtcdUser("x", ("nas", "gone")), ACCESS)
        == "read and write everything under /cluster/"
    )
    assert effective_permissions_text(EtcdUser("x"), ACCESS) == "nothing"
    assert (
        effective_permissions_text(EtcdUser("x", ("root",)), ACCESS) == "do everything, including etcd administration"
    )


def test_password_strength() -> None:
    found = [
        password_strength(text) for text in ("short", "aaaaaaaaaaaa", "abcdefgh1", "abcdefghij-K1", "abcdefghijklmnop")
    ]
    assert found == [
        PasswordStrength.WEAK,
        PasswordStrength.WEAK,
        PasswordStrength.FAIR,
        PasswordStrength.STRONG,
        PasswordStrength.STRONG,
    ]


@pytest.mark.parametrize(("key", "end", "scope"), [("", "", "key"), ("/b", "/a", "range")])
def test_invalid_range_is_rejected(key: str, end: str, scope: str) -> None:
    with pytest.raises(InvalidInput):
        build_permission("read", scope, key, end)


def test_add_user_grants_roles_and_hides_the_password() -> None:
    plan = plans.plan_add_user(ACCESS, "lab", "backup", SECRET, ("nas",))
    assert [str(step.command) for step in plan.steps] == [
        "etcdctl user add --interactive=false backup",
        "etcdctl user grant-role backup nas",
    ]
    assert plan.rollback_on_failure
    assert SECRET.reveal() not in repr(plan) + plan_id(plan) + "".join(step.command_text for step in plan.steps)
    weak = plans.plan_add_user(ACCESS, "lab", "backup", Secret("abc"))
    assert weak.consequences[0].severity is Severity.WARN
    by_certificate = plans.plan_add_user(ACCESS, "lab", "backup", None)
    assert str(by_certificate.steps[0].command) == "etcdctl user add --no-password backup"


def test_plans_refuse_to_cause_a_lockout() -> None:
    for make in (
        lambda: plans.plan_delete_user(ACCESS, "lab", "nasadmin"),
        lambda: plans.plan_revoke_role(ACCESS, "lab", "nasadmin", "nas"),
        lambda: plans.plan_delete_role(ACCESS, "lab", "nas"),
    ):
        with pytest.raises(InvalidInput, match="lock itself out"):
            make()
    for make in (
        lambda: plans.plan_delete_user(ACCESS, "lab", "root"),
        lambda: plans.plan_revoke_role(ACCESS, "lab", "root", "root"),
        lambda: plans.plan_delete_role(ACCESS, "lab", "root"),
    ):
        with pytest.raises(InvalidInput, match="while authentication is enabled"):
            make()
    assert plans.plan_delete_user(replace(ACCESS, auth_enabled=False), "lab", "nasadmin").risk is Risk.CAUTION
    told = plans.plan_revoke_permission(ACCESS, "lab", "nas", CLUSTER_PERMISSION).consequences
    assert told[0].severity is Severity.CRITICAL


def test_undo_restores_a_replaced_permission() -> None:
    plan = plans.plan_grant_permission(ACCESS, "lab", "nas", build_permission("read", "prefix", "/cluster/"))
    assert "replaces" in plan.consequences[0].title
    assert plan.steps[0].undo_command == commands.role_grant_permission("nas", CLUSTER_PERMISSION)
    with pytest.raises(InvalidInput, match="already"):
        plans.plan_grant_permission(ACCESS, "lab", "nas", CLUSTER_PERMISSION)
    with pytest.raises(InvalidInput, match="no role"):
        plans.plan_grant_role(ACCESS, "lab", "spare", "none")


def test_enable_auth_creates_missing_users_and_roles() -> None:
    bare = AccessState(False, profile_user="nasadmin", uses_certificate_login=True)
    assert [str(step.command) for step in plan_enable_auth(bare, "lab", AuthPasswords(SECRET)).steps] == [
        "etcdctl user add --interactive=false root",
        "etcdctl role add root",
        "etcdctl user grant-role root root",
        "etcdctl user add --no-password nasadmin",
        "etcdctl role add nasadmin",
        "etcdctl role grant-permission --prefix=true nasadmin readwrite /cluster/",
        "etcdctl user grant-role nasadmin nasadmin",
        "etcdctl auth enable",
    ]
    whole = plan_enable_auth(replace(ACCESS, auth_enabled=False), "lab", AuthPasswords(SECRET))
    assert [step.command.argv[1:3] for step in whole.steps] == [("user", "passwd"), ("auth", "enable")]
    with pytest.raises(InvalidInput, match="the application could not log in"):
        plan_enable_auth(AccessState(False), "lab", AuthPasswords(SECRET))
    with pytest.raises(InvalidInput, match="password of nasadmin"):
        plan_enable_auth(AccessState(False, profile_user="nasadmin"), "lab", AuthPasswords(SECRET))


def test_disable_auth_warns_and_requires_the_cluster_name() -> None:
    plan = plan_disable_auth(ACCESS, "lab", requires_client_cert=False)
    assert (plan.risk, plan.confirmation_name) == (Risk.DESTRUCTIVE, "lab")
    assert "Anyone who can reach etcd's client port" in plan.consequences[0].title
    assert (
        "certificate from etcd's CA"
        in plan_disable_auth(ACCESS, "lab", requires_client_cert=True).consequences[0].title
    )


def test_expiring_certificate_is_a_problem() -> None:
    ends = (
        ("https://node1:2379", 13.5 * SECONDS_PER_DAY),
        ("https://node2:2379", -1.0),
        ("/ca.crt", 400 * SECONDS_PER_DAY),
    )
    found = problems(EtcdState(read_at=0.0, certificate_expiries=ends))
    mine = {p.subject: (p.severity, p.title) for p in found if p.key.startswith("etcd/certificate")}
    assert mine == {
        "https://node1:2379": (Severity.WARN, "The certificate of https://node1:2379 expires in 13 days"),
        "https://node2:2379": (Severity.CRITICAL, "The certificate of https://node2:2379 has expired"),
    }


def test_failed_or_incomplete_reading_of_the_expiry_is_repeated_soon() -> None:
    now = [1.0]
    results = [InvalidInput("No."), ExpiryReading((), is_complete=False), ExpiryReading((("x", 1.0),))]
    cache = CertificateExpiryCache(Mock(side_effect=results), lambda: now[0])
    for delay in (0, FIRST_RETRY_DELAY, 2 * FIRST_RETRY_DELAY):
        now[0] += delay
        cache()
        assert cache._thread is not None
        cache._thread.join()
    assert cache() == (("x", 1.0),)


def test_certificate_expiry_is_read_hourly_without_blocking() -> None:
    now = [1.0]
    seen = []
    go = threading.Event()

    def look() -> ExpiryReading:
        go.wait(10)
        seen.append(now[0])
        return ExpiryReading((("x", 1.0),))

    watch = CertificateExpiryCache(look, lambda: now[0])
    assert watch() == ()
    assert watch() == ()
    go.set()
    assert watch._thread is not None
    watch._thread.join()
    assert watch() == (("x", 1.0),)
    now[0] += EXPIRY_CHECK_INTERVAL
    watch()
    watch._thread.join()
    assert seen == [1.0, 1.0 + EXPIRY_CHECK_INTERVAL]
