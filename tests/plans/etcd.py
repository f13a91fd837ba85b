"""Example plans of the etcd subsystem: keys, members, node roles, leases and users."""

from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import patch

from nasclustergui.core.cluster_lock import LockHolder
from nasclustergui.core.command import Secret
from nasclustergui.core.job import Job
from nasclustergui.keyvalue.cluster_lock.model import plan_break_lock
from nasclustergui.keyvalue.keys import plans as keys
from nasclustergui.keyvalue.prefixes import plans as prefixes
from nasclustergui.keyvalue.prefixes.archive import KeyArchive
from nasclustergui.keyvalue.prefixes.model import ImportPreview, KeyDifference
from nasclustergui.remote.etcd.leases import LeaseInfo
from nasclustergui.remote.etcd.users import Permission
from nasclustergui.remote.keyvalue.types import KeyValue
from nasclustergui.subsystems.etcd.access import plans as access
from nasclustergui.subsystems.etcd.access.model import AccessState, EtcdRole, EtcdUser
from nasclustergui.subsystems.etcd.changes import plans as changes
from nasclustergui.subsystems.etcd.changes.model import KeyHistory, KeyVersion, PrefixComparison
from nasclustergui.subsystems.etcd.coordination import plans as coordination
from nasclustergui.subsystems.etcd.coordination.model import Contender, ContenderQueue
from nasclustergui.subsystems.etcd.members import plans as members
from nasclustergui.subsystems.etcd.members import recovery
from nasclustergui.subsystems.etcd.model import MemberAlarm
from nasclustergui.subsystems.etcd.node_roles import plans as roles
from tests.unit.subsystems.etcd.members import test_plans as rescue_cases
from tests.unit.subsystems.etcd.node_roles import test_plans as role_cases

CLUSTER = "lab"
KEY = KeyValue(b"/app/colour", b"red", create_revision=4, mod_revision=9, version=2)
PASSWORD = Secret("correct horse battery")


def examples():
    yield from _keys()
    yield from _members()
    yield from _roles()
    yield from _coordination()
    yield from _access()


def _keys():
    yield keys.plan_save(KEY.key, KEY, b"blue", CLUSTER)
    yield keys.plan_create(b"/app/size", b"3", CLUSTER)
    yield keys.plan_delete(KEY, CLUSTER)
    yield keys.plan_rename(KEY, b"/app/color", CLUSTER)
    yield prefixes.plan_delete_prefix(prefixes.PrefixStats(b"/app/", 9, 1), Path("backup.json"), CLUSTER)
    older = replace(KEY, value=b"green", mod_revision=4)
    difference = KeyDifference(KEY.key, older, KEY)
    preview = ImportPreview(KeyArchive(prefix=b"/app/", unleased_keys=(KEY,)), 9, (difference,), 0, 1)
    yield prefixes.plan_import(preview, "keys.json", CLUSTER, delete_extra=False, backup=Path("backup.json"))
    versions = (KeyVersion(9, b"red", 2, 1), KeyVersion(4, b"green", 1, 1))
    yield changes.plan_restore(KeyHistory(KEY.key, versions, 9), versions[1], CLUSTER)
    yield changes.plan_restore_keys(
        PrefixComparison(
            prefix=b"/app/",
            from_revision=4,
            to_revision=9,
            is_current=True,
            differences=(difference,),
            unchanged_count=0,
        ),
        [difference],
        CLUSTER,
    )


def _members():
    state = rescue_cases.state()
    follower = next(member for member in state.members if not member.is_leader)
    learner = rescue_cases.member(4, is_learner=True)
    full = replace(state, alarms=(MemberAlarm("NOSPACE", "node1"),))
    yield members.plan_add_member(state, CLUSTER, "node4", ["10.0.0.4:2380"])
    yield members.plan_remove_member(state, CLUSTER, follower)
    yield members.plan_promote_learner(replace(state, members=(*state.members, learner)), CLUSTER, learner)
    yield members.plan_move_leader(state, CLUSTER, follower)
    yield members.plan_compact(state, CLUSTER, keep=1)
    yield members.plan_defragment(state, CLUSTER, (follower,))
    yield members.plan_disarm_alarms(full, CLUSTER)
    yield members.plan_snapshot(state, CLUSTER, follower, "etcd.db")
    with patch.object(recovery, "read_settings", return_value=rescue_cases.SETTINGS):
        yield recovery.read_and_plan_free_space(_store(full), CLUSTER, 0, Job("plan"))
        yield recovery.read_and_plan_recover_member(_store(rescue_cases.ONE_OFFLINE), CLUSTER, "node3", Job("plan"))
        yield recovery.read_and_plan_force_new_cluster(_store(rescue_cases.NO_QUORUM), CLUSTER, "node1", Job("plan"))


def _store(state):
    return SimpleNamespace(read_state=lambda _job: state)


def _roles():
    yield roles.plan_promote(role_cases.CANDIDATE, "worker", role_cases.PROFILE)
    yield roles.plan_demote(role_cases.demotion_candidate(3), role_cases.PROFILE)
    left_over = roles.DemotionCandidate(
        "node4", role_cases.STATE, None, replace(role_cases.INSTALLATION, unit_file_state="enabled")
    )
    yield roles.plan_clean_up(left_over, role_cases.PROFILE)


def _coordination():
    lease = LeaseInfo(0x1F, 60, 30)
    owner = Contender(b"/cluster/locks/backup/1f", lease.id, 7)
    yield coordination.plan_grant_lease(CLUSTER, 60)
    yield coordination.plan_keep_alive(CLUSTER, lease)
    yield coordination.plan_revoke_lease(CLUSTER, lease)
    yield coordination.plan_lock(CLUSTER, "backup", 10)
    yield coordination.plan_elect(CLUSTER, "scheduler", "desk")
    for ours in (True, False):
        yield coordination.plan_release(CLUSTER, ContenderQueue("backup", (owner,)), owner, held_by_this_app=ours)
    yield plan_break_lock(LockHolder("admin@desk", "1", "Reboot node1", create_revision=7), CLUSTER)


def _access():
    read_app = Permission("read", b"/app/", b"/app0")
    survey = AccessState(
        False,
        (EtcdUser("app", ("reader",)),),
        (EtcdRole("reader", (read_app,)), EtcdRole("writer")),
        profile_user="admin",
    )
    yield access.plan_add_user(survey, CLUSTER, "backup", PASSWORD, ("reader",))
    yield access.plan_change_password(survey, CLUSTER, "app", PASSWORD)
    yield access.plan_delete_user(survey, CLUSTER, "app")
    yield access.plan_grant_role(survey, CLUSTER, "app", "writer")
    yield access.plan_revoke_role(survey, CLUSTER, "app", "reader")
    yield access.plan_add_role(survey, CLUSTER, "auditor", (read_app,))
    yield access.plan_grant_permission(survey, CLUSTER, "writer", read_app)
    yield access.plan_revoke_permission(survey, CLUSTER, "reader", read_app)
    yield access.plan_delete_role(survey, CLUSTER, "writer")
    yield access.plan_enable_auth(survey, CLUSTER, access.AuthPasswords(PASSWORD, PASSWORD))
    yield access.plan_disable_auth(replace(survey, auth_enabled=True), CLUSTER)
