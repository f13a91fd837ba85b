"""Keep a node from leaving the cluster with the credentials of an import's source."""

from collections.abc import Iterable

from nasclustergui.core.errors import CommandTimeout, NasError, NodeError
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence
from nasclustergui.remote.node import Node
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.share.file_import.commands import import_id
from nasclustergui.subsystems.share.file_import.model import FileImport
from nasclustergui.subsystems.share.file_import.read import read_import_node
from nasclustergui.subsystems.share.file_import.texts import unfinished_text


def read_import_leave_steps(node: Node, job: Job, *, has_responded: bool) -> LifecycleSteps:
    """`has_responded` tells whether the node has just answered another query. A dead node must stay removable."""
    try:
        return LifecycleSteps(blockers=leave_blockers(read_import_node(node, job).imports))
    except NasError as error:
        title = _("It is not known whether {node} has an unfinished import").format(node=node.name)
        is_disconnected = isinstance(error, NodeError) and not isinstance(error, CommandTimeout)
        if has_responded or not is_disconnected:
            return LifecycleSteps(blockers=(_blocker("unknown", title, error.message_with_hint),))
        advice = _("If it has, the source's key or password stays on its disk. Revoke it at the source.")
        return LifecycleSteps(consequences=(Consequence(Severity.INFO, title, advice),))


def leave_blockers(imports: Iterable[FileImport]) -> tuple[Problem, ...]:
    return tuple(
        _blocker(import_id(item.settings.share), unfinished_text(item), _("Finish that import first."))
        for item in imports
        if item.finished_at is None
    )


def _blocker(key: str, title: str, text: str) -> Problem:
    return Problem(f"share/leave/import/{key}", Severity.CRITICAL, title, text)
