"""The parser of the `ceph fs` commands."""

import argparse
from functools import partial

from nasclustergui.console.commands import CommandGroup, non_negative_int, whole_number
from nasclustergui.core.i18n import _


def add_commands(commands: CommandGroup) -> None:
    group = commands.subgroup("fs", _("manage CephFS")).with_handlers_in("nasclustergui.subsystems.ceph.cephfs.cli")
    _add_file_system_commands(group)
    _add_server_commands(group.subgroup("mds", _("manage metadata servers")))
    _add_directory_commands(group.subgroup("dir", _("manage directories and their quotas")))
    _add_snapshot_commands(group.subgroup("snapshot", _("manage the snapshots of directories")))
    _add_key_commands(group.subgroup("key", _("manage the keys of clients")))
    _add_client_commands(group.subgroup("client", _("list and evict connected clients")))


def _name_argument() -> dict[str, str]:
    return {"name": _("the file system's name")}


def _directory_argument() -> dict[str, str]:
    return {"directory": _("the directory, as FILESYSTEM:/PATH")}


def _add_file_system_commands(group: CommandGroup) -> None:
    group.add_command("list", _("list the CephFS file systems"), "show:list_file_systems")
    text = _("show a file system with its metadata servers, quotas and clients")
    group.add_command("show", text, "show:show_file_system", _name_argument())
    add = partial(group.add_command, positionals=_name_argument(), runs_plan=True)
    create = add("create", _("create a file system with its pools and metadata servers"), "changes:create_file_system")
    text = _("add a metadata server on this node; give two, unless there are standbys")
    create.add_argument("--node", action="append", default=[], dest="nodes", metavar="NODE", help=text)
    text = _("the number of replicas (default: 3)")
    create.add_argument("--size", type=whole_number, default=3, metavar="N", help=text)
    text = _("the number of placement groups of each pool (default: autoscaler)")
    create.add_argument("--pg-num", type=whole_number, metavar="N", help=text)
    change = add("set", _("change the settings of a file system"), "changes:change_file_system")
    change.add_argument("--max-mds", type=whole_number, metavar="N", help=_("the number of active ranks"))
    text = _("let a standby follow the journal of each rank")
    change.add_argument("--standby-replay", choices=("on", "off"), help=text)
    change.add_argument("--snapshots", choices=("on", "off"), help=_("allow new snapshots"))
    add("delete", _("delete a file system with its pools and all data"), "changes:delete_file_system")


def _add_server_commands(group: CommandGroup) -> None:
    group.add_command("list", _("list the running metadata servers"), "show:list_servers")
    create = group.add_command("create", _("add or start metadata servers"), "changes:add_servers", runs_plan=True)
    create.add_argument("nodes", nargs="+", metavar="NODE", help=_("the node's name"))
    text = _("remove the metadata server from a node")
    group.add_command("delete", text, "changes:remove_servers", {"node": _("the node's name")}, runs_plan=True)


def _add_directory_commands(group: CommandGroup) -> None:
    group.add_command("list", _("list directories with usage and quota"), "show:list_directories", _name_argument())
    add = partial(group.add_command, positionals=_directory_argument(), runs_plan=True)
    _add_quota_options(add("create", _("create a directory"), "changes:create_directory"))
    _add_quota_options(add("set", _("change the quota of a directory"), "changes:set_quota"))
    add("delete", _("delete an empty directory"), "changes:delete_directory")


def _add_quota_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--max-bytes", metavar="SIZE", help=_("the size limit, such as 500G; 0 removes it"))
    text = _("the limit for files and directories; 0 removes it")
    parser.add_argument("--max-files", type=non_negative_int, metavar="N", help=text)


def _add_snapshot_commands(group: CommandGroup) -> None:
    group.add_command("list", _("list the snapshots"), "show:list_snapshots", _name_argument())
    positionals = _directory_argument() | {"name": _("the snapshot's name")}
    group.add_command("create", _("create a snapshot"), "changes:create_snapshot", positionals, runs_plan=True)
    group.add_command("delete", _("delete a snapshot"), "changes:delete_snapshot", positionals, runs_plan=True)


def _add_key_commands(group: CommandGroup) -> None:
    name = {"name": _("the key's name, with or without “client.”")}
    group.add_command("list", _("list the keys that can mount a file system"), "show:list_keys")
    show = group.add_command("show", _("show how to mount with a key"), "show:show_key", name)
    show.add_argument("--keyring", action="store_true", help=_("print only the keyring, which contains the secret"))
    text = _("create a key for a directory")
    create = group.add_command("create", text, "changes:create_key", name | _directory_argument(), runs_plan=True)
    create.add_argument("--read-only", action="store_true", help=_("allow only reading"))
    delete = group.add_command("delete", _("delete a key"), "changes:delete_key", name, runs_plan=True)
    delete.add_argument("--evict", action="store_true", help=_("also evict the clients that use it"))


def _add_client_commands(group: CommandGroup) -> None:
    listing = group.add_command("list", _("list the connected clients"), "show:list_clients")
    listing.add_argument("--blocklisted", action="store_true", help=_("list the blocklisted clients instead"))
    add = partial(group.add_command, runs_plan=True)
    add("evict", _("end a client's session and blocklist it"), "changes:evict_client", {"id": _("the client's ID")})
    address = {"address": _("the address, as the blocklist has it")}
    add("unblock", _("remove a client from the blocklist"), "changes:unblock_client", address)
