"""The arguments that the key commands of etcd and Consul share. Imported at every start of the CLI."""

from argparse import ArgumentParser

from nasclustergui.core.i18n import _


def add_list_arguments(parser: ArgumentParser) -> None:
    parser.add_argument("prefix", metavar="PREFIX", nargs="?", default="", help=_("default: all readable keys"))
    parser.add_argument("--values", action="store_true", help=_("include the values"))
    parser.add_argument("--limit", type=int, default=0, metavar="N", help=_("list at most N keys"))


def add_put_arguments(parser: ArgumentParser) -> None:
    parser.add_argument("value", metavar="VALUE", nargs="?", help=_("the value; “-” reads it from standard input"))
    parser.add_argument("--file", metavar="FILE", default="", help=_("read the value from FILE"))


def add_find_arguments(parser: ArgumentParser) -> None:
    parser.add_argument("text", metavar="TEXT", help=_("part of a key name"))
    parser.add_argument("--values", action="store_true", help=_("search the values too"))


def add_watch_arguments(parser: ArgumentParser) -> None:
    parser.add_argument("prefix", nargs="?", default="/cluster/", metavar="PREFIX", help=_("key prefix"))
    parser.add_argument("--count", type=int, default=0, metavar="N", help=_("exit after N changes"))
    parser.add_argument("--seconds", type=float, default=0.0, metavar="N", help=_("exit after N seconds"))
    parser.add_argument("--heartbeats", action="store_true", help=_("include node heartbeats"))


def add_import_arguments(parser: ArgumentParser) -> None:
    parser.add_argument("file", metavar="FILE", help=_("a file written by export"))
    parser.add_argument("--delete-extra", action="store_true", help=_("delete keys that are not in the file"))
    _add_backup_option(parser)


def add_delete_prefix_arguments(parser: ArgumentParser) -> None:
    _add_backup_option(parser)
    parser.add_argument(
        "--backed-up",
        default="",
        metavar="FILE",
        help=_(
            "use this existing backup instead of making a new one, and delete the keys that it lists from the store"
        ),
    )


def _add_backup_option(parser: ArgumentParser) -> None:
    parser.add_argument("--backup", default="", metavar="FILE", help=_("write the backup to FILE"))
