"""The parser of the `backup` commands."""

import argparse

from nasclustergui.console.commands import CommandGroup, add_common_options, non_negative_int
from nasclustergui.core.i18n import _


def add(parser: argparse.ArgumentParser) -> None:
    parsers = parser.add_subparsers(dest="kind", required=True, metavar="COMMAND")
    commands = CommandGroup(parsers, __name__, add_common_options)
    across_subsystems = commands.with_handlers_in("nasclustergui.cluster.file_server.protection")
    job = {"job": _("the name of the backup job")}
    across_subsystems.add_command("protection", _("show how each volume and share is protected"), "cli:show_protection")
    commands.add_command("list", _("list the backup jobs and their status"), "show:list_jobs")
    commands.add_command("show", _("show a job's settings and recent runs"), "show:show_job", job)
    commands.add_list_command("disk", _("list the disks that can be a target"), "show:list_disks")
    for name, text in {
        "create": _("create a backup job and its repository"),
        "set": _("change a backup job; omitted options keep their values"),
    }.items():
        command = across_subsystems.add_command(name, text, "cli:save_job", job, runs_plan=True)
        _add_job_options(command)
        _add_target_options(command, is_required=name == "create")
        _add_retention_options(command)
    text = _("attach an existing repository to restore from it")
    _add_target_options(commands.add_command("attach", text, "settings:attach", job, runs_plan=True), is_required=True)
    for name, text in {
        "run": _("back up now"),
        "drill": _("check the repository and restore a sample"),
        "cancel": _("cancel a running backup or drill"),
        "resume-retention": _("resume retention after unusual changes"),
        "delete": _("delete a job; its backups stay on the target"),
    }.items():
        commands.add_command(name, text, "change:change_job", job, runs_plan=True)
    text = _("list a job's backups, and preview which ones retention removes")
    _add_retention_options(commands.add_command("retention", text, "show:show_retention", job))
    text = _("save the passwords and commands for a restore with restic alone")
    commands.add_command("recovery-sheet", text, "show:save_sheet", job | {"file": _("the file to write")})
    unlock = commands.add_command("unlock", _("remove stale locks"), "change:unlock", job, runs_plan=True)
    unlock.add_argument("--all", action="store_true", help=_("also remove locks that may be in use"))
    commands.add_command("repair", _("set a job up again on all of its nodes"), "change:repair", job, runs_plan=True)
    text = _("update the backup runner on the nodes that have jobs")
    commands.add_command("install", text, "change:install_runner", runs_plan=True)


def _add_job_options(parser: argparse.ArgumentParser) -> None:
    group = parser.add_argument_group(_("job settings"))
    group.add_argument("--volume", action="append", metavar="NAME", help=_("a volume to back up; can be repeated"))
    text = _("an SMB share, or /NAME for an NFS export; can be repeated")
    group.add_argument("--share", action="append", metavar="NAME", help=text)
    text = _("a restic pattern to leave out, or an empty text for none; can be repeated")
    group.add_argument("--exclude", action="append", metavar="PATTERN", help=text)
    text = _("when to back up: hourly, HH:MM, “Sun HH:MM” or off (default: 01:00)")
    group.add_argument("--schedule", metavar="WHEN", help=text)
    group.add_argument("--drill-schedule", metavar="WHEN", help=_("when to run a drill (default: “Sun 05:00”)"))
    for name, text in {
        "drill-files": _("the number of files that a drill restores (default: 100)"),
        "drill-percent": _("the percentage of the data that a drill checks (default: 100, or 10 for S3)"),
        "limit-upload": _("the upload limit in KiB/s, or 0 for none"),
    }.items():
        group.add_argument(f"--{name}", type=non_negative_int, metavar="N", help=text)


def _add_target_options(parser: argparse.ArgumentParser, *, is_required: bool) -> None:
    group = parser.add_argument_group(_("target settings"))
    text = _("disk:UUID/FOLDER, sftp://USER@HOST/FOLDER, s3:URL/BUCKET or rest:URL")
    group.add_argument("--target", required=is_required, metavar="ADDRESS", help=text)
    text = _("a node that may run the job; can be repeated (default: the first three)")
    group.add_argument("--node", action="append", metavar="NODE", help=text)
    group.add_argument("--target-user", metavar="NAME", help=_("the REST user or the S3 access key"))
    group.add_argument("--region", metavar="NAME", help=_("the S3 region"))
    for name, text in {
        "password-file": _("read the repository's password from this file, or - for standard input"),
        "target-secret-file": _("read the REST password or the S3 secret key from this file"),
        "ssh-key": _("the private key for SFTP, which is copied to the nodes"),
        "known-hosts": _("a known_hosts file with the SFTP server's key"),
        "ca-cert": _("the CA certificate of the S3 or REST server"),
    }.items():
        group.add_argument(f"--{name}", metavar="FILE", help=text)


def _add_retention_options(parser: argparse.ArgumentParser) -> None:
    group = parser.add_argument_group(_("retention settings"))
    for name, text in {
        "last": _("keep the latest N backups (new job: 3)"),
        "hourly": _("keep N hourly backups"),
        "daily": _("keep N daily backups (new job: 7)"),
        "weekly": _("keep N weekly backups (new job: 4)"),
        "monthly": _("keep N monthly backups (new job: 12)"),
        "yearly": _("keep N yearly backups"),
    }.items():
        group.add_argument(f"--keep-{name}", type=non_negative_int, metavar="N", help=text)
