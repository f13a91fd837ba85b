"""Plan to forget a disk that was removed on purpose."""

from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.machines.details.smart import known_disk_file
from nasclustergui.machines.files import files_deleted_postcondition


def plan_forget_disk(node: str, serial: str, cluster: str) -> Plan:
    title = _("Forget the disk {serial} of {node}").format(serial=serial, node=node)
    path = known_disk_file(serial)
    step = Step(title, node, Command(("rm", "-f", "--", path)), driver="nodes")
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step.with_postconditions(files_deleted_postcondition(path)),),
        consequences=(Consequence(Severity.INFO, _("Its alert ends within five minutes")),),
        undo_text=_("The disk is monitored again when it returns."),
        locked_resources=(resource_path("node", node, "known-disks"),),
        icon="hard-drive",
    )
