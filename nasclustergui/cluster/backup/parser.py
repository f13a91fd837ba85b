"""The arguments of `cluster backup` and `cluster restore`."""

from nasclustergui.console.commands import CommandGroup
from nasclustergui.core.i18n import _


def add_backup_commands(commands: CommandGroup) -> None:
    text = _("save everything except the users' files in one encrypted file")
    file = {"file": _("the new file, or a directory for it")}
    backup = commands.add_command("backup", text, "backup.cli:back_up", file, runs_plan=True)
    text = _("restore this workstation, or all nodes, from a cluster backup")
    restore = commands.add_command("restore", text, "backup.cli:restore", {"file": _("the backup")}, runs_plan=True)
    for parser in (backup, restore):
        parser.set_defaults(needs_cluster=False)
        text = _("read the backup's passphrase from the first line of this file")
        parser.add_argument("--passphrase-file", default="", metavar="FILE", help=text)
    mode = restore.add_mutually_exclusive_group()
    mode.add_argument("--replace", action="store_true", help=_("replace this workstation's files if they differ"))
    mode.add_argument("--nodes", action="store_true", help=_("restore the cluster onto its reinstalled machines"))
    text = _("only unpack the nodes' files and the snapshots into this new folder")
    mode.add_argument("--extract", default="", metavar="FOLDER", help=text)
    text = _("with --nodes: accept a new host key with this fingerprint; may be repeated")
    restore.add_argument("--trust", action="append", default=[], metavar="FINGERPRINT", help=text)
    text = _("with --nodes: leave this node out; may be repeated")
    restore.add_argument("--without", action="append", default=[], metavar="NODE", help=text)
    text = _("with --nodes: read the SSH and sudo password from the first line of this file")
    restore.add_argument("--password-file", default="", metavar="FILE", help=text)
