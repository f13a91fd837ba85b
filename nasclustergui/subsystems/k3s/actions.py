"""The actions of the K3s page."""

from collections.abc import Callable, Collection
from functools import partial

from nasclustergui.core.actions import RowAction, dialogs_in
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.k3s.deletion.plans import plan_delete
from nasclustergui.subsystems.k3s.drain.plans import plan_cordon, plan_uncordon
from nasclustergui.subsystems.k3s.model import Kind, KubeObject, Pod
from nasclustergui.subsystems.k3s.shell import running_containers
from nasclustergui.subsystems.k3s.tables import TableKind
from nasclustergui.subsystems.k3s.workloads.model import IMAGE_KINDS, ROLLOUT_KINDS, SCALABLE_KINDS
from nasclustergui.subsystems.k3s.workloads.plans import plan_restart

_dialog = dialogs_in("nasclustergui.subsystems.k3s")


def row_actions(listing: TableKind) -> list[RowAction]:
    view = partial(RowAction, menu_group="view", works_when_blocked=True)  # They show the last known state
    details = view("open", _("Open"), "arrow-right", has_button=True)
    if listing is TableKind.WORKLOADS:
        logs = view("logs", _("Logs"), "scroll-text", has_button=True)
        shell = view("shell", _("Open shell"), "terminal", applies_to=_can_open_shell)
        return [details, logs, shell, *_workload_actions()]
    if listing is TableKind.NODES:
        return [details, *_node_actions()]
    return [details] if listing is TableKind.EVENTS else [details, *_object_actions()]


def _can_open_shell(item: object) -> bool:
    return isinstance(item, Pod) and bool(running_containers(item))


def _workload_actions() -> list[RowAction]:
    changes = [
        RowAction(
            "scale",
            _("Scale…"),
            "scale",
            _dialog("workloads.dialogs:ScaleWorkloadDialog"),
            applies_to=_has_kind(SCALABLE_KINDS),
            has_button=True,
            keywords="replicas",
        ),
        RowAction(
            "restart", _("Restart…"), "rotate-cw", plan_restart, applies_to=_has_kind(ROLLOUT_KINDS), keywords="rollout"
        ),
        RowAction(
            "image",
            _("Change image…"),
            "tag",
            _dialog("workloads.dialogs:ChangeImageDialog"),
            applies_to=_has_kind(IMAGE_KINDS),
            keywords="set update",
        ),
        RowAction(
            "rollback",
            _("Roll back…"),
            "undo-2",
            _dialog("workloads.dialogs:RollbackDialog"),
            applies_to=_has_kind(ROLLOUT_KINDS),
            keywords="undo revision",
        ),
    ]
    return [*(action._replace(menu_group="change") for action in changes), *_object_actions()]


def _node_actions() -> list[RowAction]:
    changes = [
        RowAction(
            "drain", _("Drain…"), "log-out", _dialog("drain.dialogs:DrainNodeDialog"), has_button=True, keywords="evict"
        ),
        RowAction("cordon", _("Cordon…"), "ban", plan_cordon, applies_to=lambda node: not node.cordoned),
        RowAction(
            "uncordon", _("Uncordon…"), "play", plan_uncordon, applies_to=lambda node: node.cordoned, has_button=True
        ),
    ]
    return [*(action._replace(menu_group="change") for action in changes), *_object_actions()]


def _object_actions() -> list[RowAction]:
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
    actions = [
        RowAction(
            "apply",
            _("Apply manifests…"),
            "upload",
            _dialog("manifests.dialogs:ApplyManifestsDialog"),
            button_kind="primary",
            keywords="kubectl yaml",
        ),
        RowAction(
            "certificates",
            _("Certificates…"),
            "shield-check",
            _dialog("hosts.dialogs:K3sCertificatesDialog"),
            keywords="renew expiry",
        ),
        RowAction(
            "snapshot",
            _("Datastore snapshot…"),
            "camera",
            _dialog("hosts.dialogs:DatastoreSnapshotDialog"),
            keywords="backup",
        ),
    ]
    return [action._replace(command=f"k3s.{action.id}") for action in actions]


def _has_kind(kinds: Collection[Kind]) -> Callable[[object], bool]:
    return lambda item: isinstance(item, KubeObject) and item.kind in kinds
