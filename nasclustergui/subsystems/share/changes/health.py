"""Report the nodes on which the change log does not work."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.config.change_log import has_change_log
from nasclustergui.subsystems.share.model.changes import TIMER
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import ShareState


def change_log_problems(state: ShareState) -> Iterator[Problem]:
    for node in faulty_nodes(state):
        if node.change_collector.is_bypassed:
            title = _("Changes that are made through {node} are not logged")
            text = _("smbd does not have the change log open. A changed “log level” can cause that.")
        elif node.change_collector.lacks_copies:
            title = _("The change log on {node} would be lost with that node")
            text = _("It is neither copied to the other nodes nor backed up.")
        else:
            title = _("The change log on {node} is not maintained")
            text = _("{unit} is off or fails, so the log can fill the system disk.").format(unit=TIMER)
        yield Problem(
            key=f"share/change-log/{node.name}",
            severity=Severity.WARN,
            title=title.format(node=node.name),
            text=text,
            advice=(_("Run “cluster upgrade”."),),
            action=Action("page", subject="drift", label=_("Show drift")),
            subject=node.name,
        )


def faulty_nodes(state: ShareState) -> list[ShareNode]:
    readable = (node for node in state.clustered_nodes if not (node.error or node.config_error))
    faulty = [node for node in readable if not node.change_collector.works]
    return faulty if faulty and any(map(has_change_log, state.shares)) else []
