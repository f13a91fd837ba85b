"""The postconditions of each kind of `etcdctl` command. Their verifiers are in `verifiers.py`."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TypeVar

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.remote.keyvalue.txn import keys_written_postcondition
from nasclustergui.subsystems.etcd.commands.members import PROMOTE_BY_URL_SCRIPT, REMOVE_BY_URL_SCRIPT

T = TypeVar("T")

_MEMBER_REMOVED = ("member.removed", N_("The member is no longer in etcd's member list"))
_MEMBER_VOTES = ("member.votes", N_("The member is a voting member"))

# Subcommand → (verifier name, description).
_EXPECTED: Mapping[tuple[str, ...], tuple[str, str]] = {
    ("put", "--ignore-lease"): ("key.updated", N_("The key has the new value, if it exists")),
    ("member", "add"): ("member.added", N_("The member is in etcd's member list")),
    ("member", "remove"): _MEMBER_REMOVED,
    ("-c", REMOVE_BY_URL_SCRIPT): _MEMBER_REMOVED,
    ("member", "promote"): _MEMBER_VOTES,
    ("-c", PROMOTE_BY_URL_SCRIPT): _MEMBER_VOTES,
    ("move-leader",): ("member.leads", N_("The selected member is the leader")),
    ("compact",): ("history.compacted", N_("Older revisions can no longer be read")),
    ("alarm", "disarm"): ("alarms.cleared", N_("No alarm is active")),
    ("snapshot", "save"): ("snapshot.saved", N_("The snapshot file exists")),
    ("lease", "revoke"): ("lease.ended", N_("The lease has ended")),
    ("lease", "keep-alive"): ("lease.alive", N_("The lease is alive")),
    ("lock",): ("lock.held", N_("The application holds the lock")),
    ("elect",): ("lock.held", N_("The application is the leader of the election")),
    ("user", "add"): ("user.exists", N_("The user exists")),
    ("user", "delete"): ("user.deleted", N_("The user no longer exists")),
    ("user", "passwd"): ("user.password", N_("The new password is accepted, if authentication is enabled")),
    ("user", "grant-role"): ("user.has_role", N_("The user has the role")),
    ("user", "revoke-role"): ("user.lacks_role", N_("The user no longer has the role")),
    ("role", "add"): ("role.exists", N_("The role exists")),
    ("role", "delete"): ("role.deleted", N_("The role no longer exists")),
    ("role", "grant-permission"): ("role.has_permission", N_("The role has the permission")),
    ("role", "revoke-permission"): ("role.lacks_permission", N_("The role no longer has the permission")),
    ("auth", "enable"): ("auth.on", N_("Authentication is enabled")),
    ("auth", "disable"): ("auth.off", N_("Authentication is disabled")),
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
    verifier, description = expected
    return (Postcondition(_(description), verifier),)


def lookup_by_subcommand(table: Mapping[tuple[str, ...], T], command: Command) -> T | None:
    """Look up a command by its longest matching subcommand, skipping the program name and `env VARIABLE=…`."""
    start = command.argv.index("etcdctl") + 1 if command.argv[0] == "env" else 1
    words = command.argv[start:]
    for count in range(len(words), 0, -1):
        if words[:count] in table:
            return table[words[:count]]
    return None
