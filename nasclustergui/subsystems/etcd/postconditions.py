"""The postconditions of each kind of `etcdctl` command."""

from collections.abc import Mapping

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.remote.keyvalue.txn import keys_written_postcondition
from nasclustergui.subsystems.etcd.access import checks as access
from nasclustergui.subsystems.etcd.checks import EtcdCheck
from nasclustergui.subsystems.etcd.commands import lookup_by_subcommand
from nasclustergui.subsystems.etcd.commands.members import PROMOTE_BY_URL_SCRIPT, REMOVE_BY_URL_SCRIPT
from nasclustergui.subsystems.etcd.coordination import checks as coordination
from nasclustergui.subsystems.etcd.members import checks as members
from nasclustergui.subsystems.etcd.node_roles.checks import KeyUpdated

_MEMBER_REMOVED = (members.MemberRemoved(), N_("The member is no longer in etcd's member list"))
_MEMBER_VOTES = (members.MemberVotes(), N_("The member is a voting member"))

# Subcommand → (check, description).
_EXPECTED: Mapping[tuple[str, ...], tuple[EtcdCheck, str]] = {
    ("put", "--ignore-lease"): (KeyUpdated(), N_("The key has the new value, if it exists")),
    ("member", "add"): (members.MemberListed(), N_("The member is in etcd's member list")),
    ("member", "remove"): _MEMBER_REMOVED,
    ("-c", REMOVE_BY_URL_SCRIPT): _MEMBER_REMOVED,
    ("member", "promote"): _MEMBER_VOTES,
    ("-c", PROMOTE_BY_URL_SCRIPT): _MEMBER_VOTES,
    ("move-leader",): (members.MemberIsLeader(), N_("The selected member is the leader")),
    ("compact",): (members.HistoryCompacted(), N_("Older revisions can no longer be read")),
    ("alarm", "disarm"): (members.AlarmsCleared(), N_("No alarm is active")),
    ("snapshot", "save"): (members.SnapshotFileExists(), N_("The snapshot file exists")),
    ("lease", "revoke"): (coordination.LeaseEnded(), N_("The lease has ended")),
    ("lease", "keep-alive"): (coordination.LeaseAlive(), N_("The lease is alive")),
    ("lock",): (coordination.EtcdLockHeld(), N_("The application holds the lock")),
    ("elect",): (coordination.EtcdLockHeld(), N_("The application is the leader of the election")),
    ("user", "add"): (access.UserExists(), N_("The user exists")),
    ("user", "delete"): (access.UserDeleted(), N_("The user no longer exists")),
    ("user", "passwd"): (access.PasswordAccepted(), N_("The new password is accepted, if authentication is enabled")),
    ("user", "grant-role"): (access.UserHasRole(), N_("The user has the role")),
    ("user", "revoke-role"): (access.UserLacksRole(), N_("The user no longer has the role")),
    ("role", "add"): (access.RoleExists(), N_("The role exists")),
    ("role", "delete"): (access.RoleDeleted(), N_("The role no longer exists")),
    ("role", "grant-permission"): (access.RoleHasPermission(), N_("The role has the permission")),
    ("role", "revoke-permission"): (access.RoleLacksPermission(), N_("The role no longer has the permission")),
    ("auth", "enable"): (access.AuthEnabled(), N_("Authentication is enabled")),
    ("auth", "disable"): (access.AuthDisabled(), N_("Authentication is disabled")),
}


def postconditions_of(command: Command | None) -> tuple[Postcondition, ...]:
    """Return the postconditions of a command that this workstation sends to etcd; none for other commands."""
    if command is None:
        return ()
    if command.argv == ("etcdctl", "txn"):
        return (keys_written_postcondition(),)
    expected = lookup_by_subcommand(_EXPECTED, command)
    if expected is None:
        return ()
    check, description = expected
    return (check.as_postcondition(_(description)),)
