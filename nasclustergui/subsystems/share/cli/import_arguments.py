"""The arguments of the `share import` commands."""

from argparse import ArgumentParser, ArgumentTypeError, BooleanOptionalAction
from functools import partial

from nasclustergui.console.commands import CommandGroup, non_negative_int
from nasclustergui.core.i18n import _


def add_commands(commands: CommandGroup) -> None:
    add = partial(commands.add_nested_command, "import", group_help=_("import files from another server or a disk"))
    share = {"name": _("the share's name")}
    source = _(
        "\\\\SERVER\\SHARE, //SERVER/SHARE, smb://USER@HOST/SHARE/PATH, ssh://USER@HOST/PATH, or a path on a node"
    )
    add_plan = partial(add, positionals=share, runs_plan=True)
    add("list", _("list the imports"), "file_import.cli:list_imports")
    add("show", _("show an import's progress, results and mapping of users"), "file_import.cli:show", share)
    text = _("set up an import and check its source, without copying")
    create = add_plan("create", text, "file_import.cli:create", positionals={**share, "source": source})
    create.add_argument("--node", default="", help=_("the node that runs the import; required for a path"))
    create.set_defaults(reset_map=[])
    _add_settings(create)
    edit = add_plan("set", _("change an import and check it again"), "file_import.cli:edit")
    edit.add_argument("--source", help=source)
    _add_settings(edit)
    text = _("remove an entry of --map; repeatable")
    edit.add_argument("--reset-map", action="append", default=[], metavar="OLD", help=text)
    check = add_plan("check", _("check the source again"), "file_import.cli:check")
    copy = add_plan("copy", _("copy the new and changed files"), "file_import.cli:copy")
    copy.add_argument("--delete", action="store_true", help=_("delete imported files that the source no longer has"))
    text = _("with --delete: delete only what the last run has reported (default)")
    copy.add_argument("--only-reported", action=BooleanOptionalAction, default=True, help=text)
    verify = add_plan("verify", _("compare names, sizes and checksums"), "file_import.cli:verify")
    for parser in (create, edit, check, copy, verify):
        parser.add_argument("--no-wait", dest="wait", action="store_false", help=_("return once the run has started"))
    add_plan("cancel", _("stop the running check, pass or verification"), "file_import.cli:cancel")
    report = add("report", _("list the files that were renamed, left out or differ"), "file_import.cli:report", share)
    report.add_argument("--of", choices=("check", "copy", "verify"), help=_("the kind of run (default: the latest)"))
    add_plan("finish", _("end an import and delete the source's credentials"), "file_import.cli:finish")
    add_plan("repair", _("repair the permissions that an earlier release has imported"), "file_import.cli:repair")


def _add_settings(parser: ArgumentParser) -> None:
    add_list = partial(parser.add_argument, action="append", default=[])
    text = _("the user for SMB: NAME, DOMAIN\\NAME or NAME@DOMAIN")
    parser.add_argument("--source-user", default="", metavar="NAME", help=text)
    parser.add_argument("--folder", metavar="PATH", help=_("the path inside the share (default: its top folder)"))
    text = _("whose permissions the files get (default: the source's over SSH, unless the share forces a group)")
    parser.add_argument("--permissions", choices=("source", "share"), help=text)
    text = _("let files become more open than at the source, instead of keeping their restrictions")
    parser.add_argument("--allow-wider-access", action=BooleanOptionalAction, help=text)
    text = _("map a user, @group or ID of the source to another name, or to nobody if NEW is empty; repeatable")
    add_list("--map", type=_old_and_new, metavar="OLD=NEW", help=text)
    text = _("leave out files and folders with such a name; repeatable, and replaces the earlier patterns")
    add_list("--exclude", metavar="PATTERN", help=text)
    text = _("leave out the source's snapshots, recycle bins and indexes (default)")
    parser.add_argument("--exclude-system-folders", action=BooleanOptionalAction, help=text)
    parser.add_argument(
        "--encoding", metavar="NAME", help=_("the encoding of names that are not UTF-8 (default: cp1252)")
    )
    text = _("the bandwidth limit in KiB/s, or 0 for none")
    parser.add_argument("--bwlimit", type=non_negative_int, metavar="N", help=text)
    parser.add_argument("--ssh-key", metavar="FILE", help=_("the private key for SSH, which is copied to the node"))
    parser.add_argument("--known-hosts", metavar="FILE", help=_("a known_hosts file with the source's host key"))
    text = _("read the password for SMB from a file, or from standard input with -")
    parser.add_argument("--password-file", metavar="FILE", help=text)


def _old_and_new(text: str) -> tuple[str, str]:
    old, equals, new = map(str.strip, text.partition("="))
    if not (old and equals):
        raise ArgumentTypeError(_("expected OLD=NEW, such as @staff=@sales"))
    return old, new
