"""The actions of the K3s page that lead to plans."""

from __future__ import annotations

from collections.abc import Callable, Collection

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.k3s.deletion.plans import plan_delete
from nasclustergui.subsystems.k3s.drain.dialogs import DrainNodeDialog
from nasclustergui.subsystems.k3s.drain.plans import plan_cordon, plan_uncordon
from nasclustergui.subsystems.k3s.hosts.dialogs import DatastoreSnapshotDialog, K3sCertificatesDialog
from nasclustergui.subsystems.k3s.manifests.dialogs import ApplyManifestsDialog
from nasclustergui.subsystems.k3s.model import Kind, KubeObject
from nasclustergui.subsystems.k3s.workloads.dialogs import ChangeImageDialog, RollbackDialog, ScaleWorkloadDialog
from nasclustergui.subsystems.k3s.workloads.model import IMAGE_KINDS, ROLLOUT_KINDS, SCALABLE_KINDS
from nasclustergui.subsystems.k3s.workloads.plans import plan_restart
from nasclustergui.ui.tables.action_table import RowAction


def workload_actions() -> list[RowAction]:
    changes = [
        RowAction(
            "scale", _("Scale…"), "scale", ScaleWorkloadDialog, applies_to=_has_kind(SCALABLE_KINDS), has_button=True
        ),
        RowAction("restart", _("Restart…"), "rotate-cw", plan_restart, applies_to=_has_kind(ROLLOUT_KINDS)),
        RowAction("image", _("Change image…"), "tag", ChangeImageDialog, applies_to=_has_kind(IMAGE_KINDS)),
        RowAction("rollback", _("Roll back…"), "undo-2", RollbackDialog, applies_to=_has_kind(ROLLOUT_KINDS)),
    ]
    return [*(action._replace(menu_group="change") for action in changes), *object_actions()]


def node_actions() -> list[RowAction]:
    changes = [
        RowAction("drain", _("Drain…"), "log-out", DrainNodeDialog, has_button=True),
        RowAction("cordon", _("Cordon…"), "ban", plan_cordon, applies_to=lambda node: not node.cordoned),
        RowAction(
            "uncordon", _("Uncordon…"), "play", plan_uncordon, applies_to=lambda node: node.cordoned, has_button=True
        ),
    ]
    return [*(action._replace(menu_group="change") for action in changes), *object_actions()]


def object_actions() -> list[RowAction]:
    return [
        RowAction(
            "remove",
            _("Delete…"),
            "trash-2",
            plan_delete,
            applies_to=_has_kind(tuple(Kind)),
            button_kind="danger",
            menu_group="delete",
        )
    ]


def cluster_actions() -> list[RowAction]:
    """Return the actions of the header. Their dialogs read what they need themselves."""
    return [
        RowAction("apply", _("Apply manifests…"), "upload", ApplyManifestsDialog, needs_no_selection=True),
        RowAction("certificates", _("Certificates…"), "shield-check", K3sCertificatesDialog, needs_no_selection=True),
        RowAction("snapshot", _("Datastore snapshot…"), "camera", DatastoreSnapshotDialog, needs_no_selection=True),
    ]


def _has_kind(kinds: Collection[Kind]) -> Callable[[object], bool]:
    return lambda item: isinstance(item, KubeObject) and item.kind in kinds
