"""The arguments of `restore`."""

from argparse import ArgumentParser

from nasclustergui.console.commands import CommandGroup, add_common_options
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.cli.domain_arguments import add_join_options


def add_commands(parser: ArgumentParser) -> None:
    parsers = parser.add_subparsers(dest="kind", required=True, metavar="COMMAND")
    commands = CommandGroup(parsers, "nasclustergui.cluster.file_server.restore", add_common_options)
    path_help = _("a path within the share or volume; / is all of it")
    points = commands.add_command("points", _("list the snapshots and backups of a share or volume"), "cli:points")
    listing = commands.add_command("list", _("list or search a folder as it was at an earlier time"), "cli:list_files")
    versions = commands.add_command(
        "versions", _("list the earlier versions of a file"), "cli:versions", {"path": path_help}
    )
    files = commands.add_command("files", _("restore files or folders"), "cli:restore_files", runs_plan=True)
    for command in (points, listing, versions, files):
        _add_location_options(command)
    for command in (listing, files):
        _add_point_options(command, _("a snapshot, a backup's ID, or a backup job (default: the newest restore point)"))
    listing.add_argument("path", nargs="?", default="", metavar="PATH", help=path_help)
    text = _("search all subfolders for names that contain this text or match this pattern")
    listing.add_argument("--search", default="", metavar="TEXT", help=text)
    files.add_argument("paths", nargs="+", metavar="PATH", help=path_help)
    text = _("replace existing files instead of restoring beside them")
    files.add_argument("--overwrite", action="store_true", help=text)
    text = _("do not keep the overwritten files, in a snapshot or under another name")
    files.add_argument("--discard-replaced", action="store_true", help=text)
    text = _("also restore the owners and permissions, which gives back access that was taken away since")
    files.add_argument("--earlier-permissions", action="store_true", help=text)
    files.add_argument("--to-volume", default="", metavar="VOLUME", help=_("restore into another volume"))
    _add_recovery_command(commands)


def _add_recovery_command(commands: CommandGroup) -> None:
    text = _("restore users, groups, files, limits, shares and exports on a new cluster")
    job = {"job": _("the name of the backup job")}
    parser = commands.add_command("all", text, "recovery.cli:restore_all", job, runs_plan=True)
    _add_point_options(parser, _("a backup's ID (default: the newest complete backup)"))
    text = _("restore only this volume, with its shares and exports; can be repeated")
    parser.add_argument("--volume", action="append", default=[], metavar="NAME", help=text)
    parser.add_argument("--without-files", action="store_true", help=_("leave the files as they are"))
    add_join_options(parser)
    parser.add_argument("--reuse-account", action="store_true", help=_("take over the former computer account"))


def _add_location_options(parser: ArgumentParser) -> None:
    location = parser.add_mutually_exclusive_group(required=True)
    location.add_argument("--share", metavar="NAME", help=_("the SMB share that had the files"))
    location.add_argument("--export", metavar="NAME", help=_("the NFS export that had the files"))
    location.add_argument("--volume", metavar="NAME", help=_("the volume that had the files"))


def _add_point_options(parser: ArgumentParser, source_help: str) -> None:
    parser.add_argument("--from", dest="point", default="", metavar="NAME", help=source_help)
    text = _("use the newest restore point up to this time, such as 03:12 or “2026-03-12 03:12”")
    parser.add_argument("--before", default="", metavar="TIME", help=text)
