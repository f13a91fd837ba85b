"""The parser of `consul kv`."""

from argparse import ArgumentParser
from collections.abc import Mapping

from nasclustergui.console.commands import CommandGroup, InvalidValue, non_negative_int
from nasclustergui.core.i18n import _
from nasclustergui.keyvalue import arguments
from nasclustergui.subsystems.consul.cli.options import add_datacenter_option

_FLAG_BITS = 64


def add_key_commands(commands: CommandGroup) -> None:
    def add(name: str, text: str, handler: str, positionals: Mapping[str, str], change: bool = False) -> ArgumentParser:
        parser = commands.add_nested_command(
            "kv", name, text, f"keys.cli:{handler}", positionals, runs_plan=change, group_help=_("read and change keys")
        )
        add_datacenter_option(parser)
        return parser

    key = {"key": _("full key name; the leading “/” is optional")}
    prefix = {"prefix": _("key prefix")}
    add("get", _("print the raw value of a key"), "get", key)
    arguments.add_list_arguments(add("list", _("list the keys with a prefix"), "list_keys", {}))
    put = add("put", _("write a key, unless it is changed concurrently"), "put", key, change=True)
    arguments.add_put_arguments(put)
    put.add_argument("--flags", type=_flags, metavar="N", help=_("set the key's flags (default: keep them)"))
    add("delete", _("delete a key, unless it is changed concurrently"), "delete", key, change=True)
    arguments.add_find_arguments(add("find", _("search all keys for a text"), "find", {}))
    watch = add("watch", _("show changes under a prefix as they happen"), "watch", {})
    arguments.add_watch_arguments(watch)
    watch.set_defaults(from_revision=0)
    file = {"file": _("output file: .json, or .yaml for text values")}
    export = add("export", _("export all keys under a prefix to a file"), "export", prefix | file)
    revision_help = _("fail if a key was written after revision N")
    export.add_argument("--revision", type=non_negative_int, default=0, metavar="N", help=revision_help)
    arguments.add_import_arguments(add("import", _("import keys from a file"), "import_file", {}, change=True))
    delete_prefix = add(
        "delete-prefix", _("back up and delete all keys under a prefix"), "delete_prefix", prefix, change=True
    )
    arguments.add_delete_prefix_arguments(delete_prefix)


def _flags(text: str) -> int:
    flags = non_negative_int(text)
    if flags.bit_length() > _FLAG_BITS:
        raise InvalidValue(_("must fit into 64 bits"))
    return flags
