"""The arguments of `cluster replace-credentials`."""

from nasclustergui.console.commands import CommandGroup
from nasclustergui.core.i18n import _


def add_credentials_commands(commands: CommandGroup) -> None:
    text = _("replace the SSH key and the CA, such as after a workstation was stolen")
    parser = commands.add_command("replace-credentials", text, "credentials.cli:replace_credentials", runs_plan=True)
    text = _("also remove this SSH key; may be repeated")
    parser.add_argument("--revoke", action="append", default=[], metavar="FINGERPRINT", help=text)
    text = _("keep this SSH key of this workstation; may be repeated")
    parser.add_argument("--keep", action="append", default=[], metavar="FINGERPRINT", help=text)
    parser.add_argument("--keep-ca", action="store_true", help=_("replace only the SSH key"))
    text = _("continue without this node if it does not respond; may be repeated")
    parser.add_argument("--without", action="append", default=[], metavar="NODE", help=text)
    text = _("replace the CA although other programs on the nodes use it")
    parser.add_argument("--ignore-other-uses", action="store_true", help=text)

    text = _("one step of replace-credentials, as its plan shows it")
    step = commands.add_command("replacement-step", text, "credentials.cli:run_step", runs_plan=True, hidden=True)
    step.add_argument("words", nargs="+", metavar="ARGUMENT", help=_("the step and its arguments"))
