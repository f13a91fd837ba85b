"""The operations that the tables of the Ceph page offer, by tab."""

from functools import partial

from nasclustergui.core.actions import RowAction, dialogs_in
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.ceph.failover_volumes import failover_image_refusal
from nasclustergui.subsystems.ceph.features import feature_tabs
from nasclustergui.subsystems.ceph.flags.plans import plan_unmute_check
from nasclustergui.subsystems.ceph.images.plans import plan_delete_image, plan_delete_trashed_image, plan_trash_image
from nasclustergui.subsystems.ceph.images.snapshot_plans import plan_delete_snapshot, plan_flatten, plan_roll_back
from nasclustergui.subsystems.ceph.metrics.plans import plan_enable_metrics
from nasclustergui.subsystems.ceph.model import ImageSnapshot, Osd, Pool, RbdImage
from nasclustergui.subsystems.ceph.osds.disk_plans import plan_remove_osd
from nasclustergui.subsystems.ceph.osds.plans import plan_mark_in, plan_mark_out, plan_scrub
from nasclustergui.subsystems.ceph.pools.groups import PoolGroup
from nasclustergui.subsystems.ceph.pools.plans import plan_delete_pool

_dialog = dialogs_in("nasclustergui.subsystems.ceph")
_table_action = partial(RowAction, needs_no_selection=True)
_cluster_action = partial(_table_action, menu_group="cluster")


def row_actions() -> dict[str, list[RowAction]]:
    return {
        "health": _health_actions(),
        "osds": _osd_actions(),
        "pools": _pool_actions(),
        "images": _image_actions(),
        "trash": _trash_actions(),
        **{tab.id: list(tab.actions) for tab in feature_tabs()},
    }


def _flags_action() -> RowAction:
    return _cluster_action(
        "flags", _("Cluster flags…"), "sliders-horizontal", _dialog("flags.dialogs:ClusterFlagsDialog")
    )


def _health_actions() -> list[RowAction]:
    return [
        RowAction(
            "mute",
            _("Mute…"),
            "bell-off",
            _dialog("flags.dialogs:MuteCheckDialog"),
            applies_to=lambda check: not check.muted,
        ),
        RowAction("unmute", _("Unmute…"), "bell", plan_unmute_check, applies_to=lambda check: check.muted),
        _flags_action(),
        _cluster_action(
            "access",
            _("Client access…"),
            "shield",
            _dialog("safeguards.dialogs:CephAccessDialog"),
            keywords="firewall ports",
        ),
        _cluster_action("metrics", _("Enable metrics…"), "activity", plan_enable_metrics),
    ]


def _osd_actions() -> list[RowAction]:
    osd_action = partial(RowAction, applies_to=lambda item: isinstance(item, Osd))
    return [
        _cluster_action("create", _("Add OSDs…"), "plus", _dialog("osds.dialogs:AddOsdsDialog")),
        osd_action("out", _("Mark out…"), "log-out", plan_mark_out),
        osd_action("in", _("Mark in…"), "log-in", plan_mark_in),
        osd_action("reweight", _("Reweight…"), "scale", _dialog("osds.dialogs:ReweightOsdDialog")),
        osd_action("restart", _("Restart…"), "rotate-cw", _dialog("osds.dialogs:RestartOsdDialog")),
        osd_action("scrub", _("Scrub…"), "scan-search", plan_scrub),
        osd_action("deep-scrub", _("Deep scrub…"), "scan-search", partial(plan_scrub, deep=True)),
        _flags_action(),
        osd_action("remove", _("Remove…"), "trash-2", plan_remove_osd, button_kind="danger", menu_group="remove"),
    ]


def _pool_actions() -> list[RowAction]:
    pool_action = partial(RowAction, applies_to=lambda item: isinstance(item, Pool))
    return [
        _table_action("create", _("Create pool…"), "plus", _dialog("pools.dialogs:CreatePoolDialog"), keywords="new"),
        pool_action("edit", _("Edit…"), "pencil", _dialog("pools.dialogs:EditPoolDialog")),
        RowAction(
            "service",
            _("Show service"),
            "arrow-right",
            applies_to=lambda item: isinstance(item, PoolGroup),
            has_button=False,
            works_when_blocked=True,
        ),
        pool_action(
            "remove",
            _("Delete…"),
            "trash-2",
            plan_delete_pool,
            button_kind="danger",
            menu_group="remove",
            has_button=False,
        ),
    ]


def _image_actions() -> list[RowAction]:
    image_action = partial(RowAction, applies_to=lambda item: isinstance(item, RbdImage))
    image_dialog = partial(image_action, unavailable_reason=lambda _state, image: failover_image_refusal(image.spec))
    snapshot_action = partial(RowAction, applies_to=lambda item: isinstance(item, ImageSnapshot))
    return [
        _table_action(
            "create",
            _("Create image…"),
            "plus",
            _dialog("images.dialogs:CreateImageDialog"),
            keywords="new rbd",
            menu_group="create",
        ),
        image_dialog("snapshot", _("Create snapshot…"), "camera", _dialog("images.dialogs:SnapshotImageDialog")),
        image_dialog("map", _("Map…"), "plug", _dialog("images.dialogs:MapImageDialog")),
        image_dialog("unmap", _("Unmap…"), "unplug", _dialog("images.dialogs:UnmapImageDialog")),
        image_dialog("edit", _("Resize…"), "maximize", _dialog("images.dialogs:ResizeImageDialog")),
        image_action("flatten", _("Flatten…"), "layers", plan_flatten),
        image_action("usage", _("Measure usage"), "gauge"),
        snapshot_action("clone", _("Clone…"), "copy", _dialog("images.dialogs:CloneImageDialog")),
        snapshot_action("rollback", _("Roll back…"), "history", plan_roll_back, button_kind="danger"),
        image_action("remove", _("Move to trash…"), "trash-2", plan_trash_image, menu_group="remove"),
        image_action(
            "delete", _("Delete permanently…"), "trash-2", plan_delete_image, button_kind="danger", menu_group="remove"
        ),
        snapshot_action(
            "remove", _("Delete snapshot…"), "trash-2", plan_delete_snapshot, button_kind="danger", menu_group="remove"
        ),
    ]


def _trash_actions() -> list[RowAction]:
    return [
        RowAction("restore", _("Restore…"), "undo-2", _dialog("images.dialogs:RestoreImageDialog")),
        RowAction("remove", _("Delete permanently…"), "trash-2", plan_delete_trashed_image, button_kind="danger"),
    ]
