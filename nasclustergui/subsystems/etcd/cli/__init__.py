"""The argument parser of the `etcd` command. It is built at every start of the CLI, so it must stay cheap.

The handlers (`handler(session, options) -> Exit`) are imported on demand.

A command with `runs_plan=True` modifies etcd, so it also gets the options for reviewing and confirming a plan.
"""

import argparse

from nasclustergui.console.commands import CommandGroup, add_common_options
from nasclustergui.core.i18n import _
from nasclustergui.keyvalue import arguments
from nasclustergui.keyvalue.cluster_lock.parser import add_cluster_lock_commands
from nasclustergui.keyvalue.locks.options import add_command_arguments

DEFAULT_KEPT_REVISIONS = 1000  # revisions that a compaction keeps by default


def add(parser: argparse.ArgumentParser) -> None:
    commands = CommandGroup(
        parser.add_subparsers(dest="kind", required=True, metavar="COMMAND"),
        "nasclustergui.subsystems.etcd",
        _add_common_options,
    )
    for add_commands in (
        _add_key_commands,
        _add_change_commands,
        _add_member_commands,
        _add_cluster_lock_commands,
        _add_coordination_commands,
        _add_access_commands,
    ):
        add_commands(commands)


def _add_common_options(parser: argparse.ArgumentParser, change: bool) -> None:
    add_common_options(parser, change)
    # `adapt` names a function that modifies the profile and the credentials before the session connects.
    parser.set_defaults(adapt=f"{__name__}.login:apply_as_option")
    group = parser.add_argument_group(_("login as another etcd user"))
    group.add_argument(
        "--as",
        dest="as_user",
        metavar="USER",
        default="",
        help=_("log in to etcd as this user instead of the profile's"),
    )
    text = _("read that user's password from the first line of FILE (- for standard input); default: prompt")
    group.add_argument("--as-password-file", metavar="FILE", default="", help=text)


def _add_key_commands(commands: CommandGroup) -> None:
    key = {"key": _("full key name")}
    commands.add_command("get", _("print the raw value of a key"), "cli.keys:get", key)
    listing = commands.add_command("list", _("list the keys with a prefix"), "cli.keys:list_keys")
    arguments.add_list_arguments(listing)
    put = commands.add_command(
        "put", _("write a key, unless it is changed concurrently"), "cli.keys:put", key, runs_plan=True
    )
    arguments.add_put_arguments(put)
    commands.add_command(
        "delete",
        _("delete a key, unless it is changed concurrently"),
        "cli.keys:delete",
        key,
        runs_plan=True,
    )
    find = commands.add_command("find", _("search all keys for a text"), "cli.keys:find")
    arguments.add_find_arguments(find)


def _add_change_commands(commands: CommandGroup) -> None:
    """Add the commands for the history of keys and for whole prefixes."""
    key = {"key": _("full key name")}
    prefix = {"prefix": _("key prefix")}
    watch = commands.add_command("watch", _("show changes under a prefix as they happen"), "cli.keys:watch")
    arguments.add_watch_arguments(watch)
    watch.add_argument("--from-revision", type=int, default=0, metavar="N", help=_("start at revision N"))
    history = commands.add_command(
        "history", _("list the versions of a key, including deletions"), "changes.cli:history", key
    )
    history.add_argument("-n", "--number", type=int, default=50, metavar="N", help=_("show the newest N versions"))
    text = _("compare the keys under a prefix at two revisions")
    compare = commands.add_command("compare", text, "changes.cli:compare", prefix)
    compare.add_argument("--from-revision", type=int, required=True, metavar="N", help=_("the earlier revision"))
    compare.add_argument(
        "--to-revision", type=int, default=0, metavar="N", help=_("the later revision (default: current)")
    )
    restore = commands.add_command(
        "restore", _("restore an old value of a key"), "changes.cli:restore", key, runs_plan=True
    )
    restore.add_argument("--revision", type=int, required=True, metavar="N", help=_("use the state at revision N"))
    file = {"file": _("output file: .json, or .yaml for text values")}
    export = commands.add_command(
        "export", _("export all keys under a prefix to a file"), "cli.keys:export", prefix | file
    )
    export.add_argument("--revision", type=int, default=0, metavar="N", help=_("use the state at revision N"))
    import_ = commands.add_command("import", _("import keys from a file"), "cli.keys:import_file", runs_plan=True)
    arguments.add_import_arguments(import_)
    text = _("back up and delete all keys under a prefix")
    delete = commands.add_command("delete-prefix", text, "cli.keys:delete_prefix", prefix, runs_plan=True)
    arguments.add_delete_prefix_arguments(delete)


def _add_member_commands(commands: CommandGroup) -> None:
    members = commands.subgroup("member", _("list, add, remove or promote members"))
    commands.add_list_command("member", _("list the members and the fault tolerance"), "members.cli:members")
    member = {"member": _("node, member name or member ID")}
    add_parser = members.add_command(
        "add", _("add a member to the member list"), "members.cli:member_add", runs_plan=True
    )
    add_parser.add_argument("name", metavar="NAME", help=_("name of the new member"))
    add_parser.add_argument("url", metavar="PEER-URL", help=_("URL at which the other members reach it"))
    add_parser.add_argument("--voter", action="store_true", help=_("add a voting member instead of a learner"))
    for name, text in (
        ("remove", _("remove a member permanently")),
        ("promote", _("promote a learner to voting member")),
    ):
        members.add_command(name, text, f"members.cli:member_{name}", member, runs_plan=True)
    commands.add_command(
        "move-leader", _("transfer leadership to another member"), "members.cli:move_leader", member, runs_plan=True
    )
    _add_keep_option(
        commands.add_command("compact", _("compact the key history"), "members.cli:compact", runs_plan=True)
    )
    defrag = commands.add_command("defrag", _("defragment members one at a time"), "members.cli:defrag", runs_plan=True)
    defrag.add_argument(
        "member", metavar="MEMBER", nargs="*", help=_("default: all members where it frees enough space")
    )
    alarms = commands.subgroup("alarm", _("list or disarm etcd alarms"))
    alarms.add_command("list", _("list the alarms of all members"), "members.cli:alarm_list")
    alarms.add_command("disarm", _("disarm the NOSPACE alarm"), "members.cli:alarm_disarm", runs_plan=True)
    text = _("save the etcd database to a new local file")
    group_text = _("save snapshots of the etcd database")
    save = commands.add_nested_command(
        "snapshot", "save", text, "members.cli:snapshot_save", runs_plan=True, group_help=group_text
    )
    save.add_argument("file", metavar="FILE", help=_("a new file on this workstation"))
    save.add_argument("--member", metavar="MEMBER", default="", help=_("the member to take the snapshot from"))
    text = _("free up space in a full database")
    recover = commands.subgroup("recover", _("recover from a full database, a failed member or lost quorum"))
    _add_keep_option(
        recover.add_command("nospace", text, "members.cli:recover_nospace", runs_plan=True),
        default=0,
    )
    recover.add_command(
        "member",
        _("re-add a failed member with an empty database"),
        "members.cli:recover_member",
        member,
        runs_plan=True,
    )
    text = _("force a new cluster from one member after quorum is permanently lost")
    recover.add_command("force-new-cluster", text, "members.cli:force_new_cluster", member, runs_plan=True)


def _add_keep_option(parser: argparse.ArgumentParser, default: int = DEFAULT_KEPT_REVISIONS) -> None:
    parser.add_argument("--keep", type=int, default=default, metavar="N", help=_("number of revisions to keep"))


def _add_cluster_lock_commands(commands: CommandGroup) -> None:
    add_cluster_lock_commands(commands)


def _add_coordination_commands(commands: CommandGroup) -> None:
    leases = commands.subgroup("lease", _("manage leases, which make keys expire"))
    leases.add_command("list", _("list all leases with their keys"), "coordination.cli:leases")
    grant = leases.add_command("grant", _("grant a new lease"), "coordination.cli:grant", runs_plan=True)
    grant.add_argument("ttl", metavar="SECONDS", type=int, help=_("time to live (TTL)"))
    text = _("revoke a lease and delete its keys")
    revoke = leases.add_command("revoke", text, "coordination.cli:revoke", runs_plan=True)
    revoke.add_argument("lease", metavar="ID", help=_("lease ID, as shown by list"))
    keep = leases.add_command("keep-alive", _("keep a lease alive until Ctrl-C"), "coordination.cli:keep_alive")
    keep.add_argument("lease", metavar="ID", help=_("lease ID, as shown by list"))
    lock = commands.add_command(
        "lock", _("hold a lock until Ctrl-C or until the command exits"), "coordination.cli:lock"
    )
    lock.add_argument("name", metavar="NAME", help=_("lock name"))
    lock.add_argument(
        "--ttl", metavar="SECONDS", type=int, default=60, help=_("how long the lock persists if this process is killed")
    )
    add_command_arguments(lock)
    elect = commands.add_command(
        "elect", _("campaign and stay leader until Ctrl-C or until the command exits"), "coordination.cli:elect"
    )
    elect.add_argument("name", metavar="NAME", help=_("election name"))
    elect.add_argument(
        "value", metavar="VALUE", help=_("the value that observers see while this process is the leader")
    )
    add_command_arguments(elect)
    locks = commands.add_command(
        "locks", _("list locks and elections with their holders and waiters"), "coordination.cli:locks"
    )
    locks.add_argument("name", nargs="?", metavar="NAME", default="", help=_("restrict the output to this name"))
    unlock = commands.add_command("unlock", _("force the release of a lock"), "coordination.cli:unlock", runs_plan=True)
    unlock.add_argument("name", metavar="NAME", help=_("lock name"))
    observe = commands.add_command(
        "observe", _("show the leader of an election and follow changes"), "coordination.cli:observe"
    )
    observe.add_argument("name", metavar="NAME", help=_("election name"))
    observe.add_argument("--once", action="store_true", help=_("show only the current leader"))
    commands.add_list_command("service", _("list the registered services"), "coordination.cli:services")
    heartbeats = commands.add_list_command(
        "heartbeat", _("show the last heartbeat of each node"), "coordination.cli:heartbeats"
    )
    heartbeats.add_argument(
        "--watch", metavar="SECONDS", type=float, default=0.0, help=_("observe for this long before reporting")
    )


def _add_access_commands(commands: CommandGroup) -> None:
    user = {"user": _("etcd user name")}
    role = {"role": _("etcd role name")}
    users = commands.subgroup("user", _("manage etcd users"))
    users.add_command("list", _("list users and their permissions"), "access.cli:user_list")
    users.add_show_command(_("show a user's roles and permissions"), "access.cli:user_list", "USER")
    add_parser = users.add_command("create", _("add a user"), "access.cli:user_add", user, runs_plan=True)
    add_parser.add_argument(
        "--no-password", action="store_true", help=_("create a user who logs in by client certificate")
    )
    add_parser.add_argument("--role", action="append", default=[], metavar="ROLE", help=_("grant this role"))
    _add_password_option(add_parser, help_text="")
    _add_password_option(
        users.add_command("passwd", _("change a password"), "access.cli:user_passwd", user, runs_plan=True),
        help_text="",
    )
    users.add_command("delete", _("delete a user"), "access.cli:user_delete", user, runs_plan=True)
    for name, text in (("grant-role", _("grant a role to a user")), ("revoke-role", _("revoke a role from a user"))):
        users.add_command(name, text, f"access.cli:user_{name.replace('-', '_')}", user | role, runs_plan=True)
    roles = commands.subgroup("role", _("manage etcd roles"))
    roles.add_command("list", _("list roles and their permissions"), "access.cli:role_list")
    roles.add_show_command(_("show a role's permissions and users"), "access.cli:role_list", "ROLE")
    roles.add_command("create", _("add a role"), "access.cli:role_add", role, runs_plan=True)
    roles.add_command("delete", _("delete a role"), "access.cli:role_delete", role, runs_plan=True)
    text = _("grant a role access to keys")
    grant = roles.add_command("grant-permission", text, "access.cli:role_grant", role, runs_plan=True)
    kinds = ("read", "write", "readwrite")
    grant.add_argument("permission", choices=kinds, metavar="read|write|readwrite", help=_("type of access"))
    _add_range_arguments(grant)
    text = _("revoke the permission for exactly this key range")
    _add_range_arguments(roles.add_command("revoke-permission", text, "access.cli:role_revoke", role, runs_plan=True))
    auth = commands.subgroup("auth", _("manage etcd authentication"))
    text = _("show whether authentication is enabled, and the current user")
    auth.add_command("status", text, "access.cli:auth_status")
    enable = auth.add_command("enable", _("enable authentication"), "access.cli:auth_enable", runs_plan=True)
    text = _("read root's new password from the first line of FILE")
    enable.add_argument("--root-password-file", metavar="FILE", default="", help=text)
    _add_password_option(
        enable, _("read the password of the profile's user from FILE, if that user does not exist yet")
    )
    auth.add_command("disable", _("disable authentication"), "access.cli:auth_disable", runs_plan=True)
    text = _("show the certificates of the endpoints and the profile")
    commands.add_list_command("certificate", text, "access.cli:certs")


def _add_range_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("key", metavar="KEY", help=_("a key, or the start of the range"))
    parser.add_argument("end", metavar="END", nargs="?", default="", help=_("end of the range (exclusive)"))
    text = _("treat KEY as a prefix; an empty KEY means all keys")
    parser.add_argument("--prefix", action="store_true", help=text)


def _add_password_option(parser: argparse.ArgumentParser, help_text: str) -> None:
    text = help_text or _("read the password from the first line of FILE (- for standard input); default: prompt")
    parser.add_argument("--password-file", metavar="FILE", default="", help=text)
