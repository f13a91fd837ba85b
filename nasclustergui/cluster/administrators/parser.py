"""The arguments of the `cluster` commands for several administrators."""

from nasclustergui.console.commands import CommandGroup
from nasclustergui.core.i18n import _


def add_administrator_commands(commands: CommandGroup) -> None:
    text = _("let another administrator's SSH key log in to all nodes")
    file = {"file": _("the public key, such as id_ed25519.pub")}
    commands.add_command("authorize-key", text, "administrators.cli:authorize_key", file, runs_plan=True)
    text = _("apply the changes of the nodes that were made from other workstations")
    commands.add_command("update-profile", text, "administrators.cli:update_profile", runs_plan=True)
    text = _("write this profile's nodes and their host keys to the cluster's node list")
    commands.add_command("publish-nodes", text, "administrators.cli:publish_nodes", runs_plan=True)

    text = _("one step that uses the node list, as a plan shows it")
    step = commands.add_command("node-list-step", text, "administrators.cli:run_step", runs_plan=True, hidden=True)
    step.add_argument("words", nargs="+", metavar="ARGUMENT", help=_("the step and its arguments"))
