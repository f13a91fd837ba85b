"""Report previous versions that do not work, and snapshots that are open."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.config.versions import UNIT, has_checked_versions
from nasclustergui.subsystems.share.model.state import ShareState


def version_problems(state: ShareState) -> Iterator[Problem]:
    for node in nodes_without_version_service(state):
        yield Problem(
            key=f"share/versions/{node}",
            severity=Severity.WARN,
            title=_("{node} shows no previous versions").format(node=node),
            advice=(_("Run “cluster upgrade”."), _("Check the service {unit}.").format(unit=UNIT)),
            action=Action("page", subject="drift", label=_("Show drift")),
            subject=node,
            silenced_with_nodes=(node,),
        )
    for volume in state.exposed_snapshot_volumes:
        yield Problem(
            key=f"share/volumes/{volume}/open-snapshots",
            severity=Severity.WARN,
            title=_("The snapshots of {volume} are open to users").format(volume=volume),
            text=_("Somebody who has lost access to a file may still read it in .snaps."),
            advice=(_("Run “cluster upgrade”."),),
            action=Action("page", subject="drift", label=_("Show drift")),
            subject=volume,
        )


def nodes_without_version_service(state: ShareState) -> list[str]:
    lacking = [node.name for node in state.clustered_nodes if node.serves_versions is False and not node.error]
    return lacking if lacking and any(map(has_checked_versions, state.shares)) else []
