"""The parser for `docker stack …`. The handlers are in `stack`, which is imported only when one of them runs."""

from nasclustergui.console.commands import CommandGroup
from nasclustergui.core.i18n import _


def add_commands(commands: CommandGroup) -> None:
    """Add all stack commands except `list` and `show`, which are shared by all kinds of objects."""
    name = {"stack": _("the name, as shown by “list”")}
    stacks = commands.subgroup("stack")
    text = _("roll back the last change of each service in a stack")
    stacks.add_command("rollback", text, "stack:rollback", name, runs_plan=True)
    text = _("stop and delete a stack's services; volumes are kept")
    stacks.add_command("delete", text, "stack:remove", name, runs_plan=True)

    source = {"file": _("a file, or “-” for standard input"), "stack": _("the name of a new or existing stack")}
    deploy = stacks.add_command(
        "deploy", _("deploy a stack from a Compose file"), "stack:deploy", source, runs_plan=True
    )
    text = _("redeploy a stack with the files and variables of its last deployment")
    redeploy = stacks.add_command("redeploy", text, "stack:redeploy", name, runs_plan=True)
    diff = stacks.add_command(
        "diff", _("show what a deployment would change; exit with 1 if there are differences"), "stack:diff", source
    )
    for parser in (deploy, redeploy):
        parser.add_argument("--prune", action="store_true", help=_("remove services that are not in the file"))
        parser.add_argument("--pull", action="store_true", help=_("pull newer images that have the same tag"))
    for parser in (deploy, diff):
        text = _("merge this Compose file into the first one; can be repeated")
        parser.add_argument("--override", dest="overrides", action="append", default=[], metavar="FILE", help=text)
    for parser in (deploy, redeploy, diff):
        text = _("set a variable, such as TAG=1.2; can be repeated")
        parser.add_argument("--var", dest="variables", action="append", default=[], metavar="VALUE", help=text)
