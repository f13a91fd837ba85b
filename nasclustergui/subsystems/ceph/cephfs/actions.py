"""The CephFS tabs of the Ceph page, and their actions."""

from collections.abc import Callable
from functools import partial
from typing import Any

from nasclustergui.core.actions import RowAction, dialogs_in
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.ceph.cephfs import client_plans, directory_plans
from nasclustergui.subsystems.ceph.cephfs.model import (
    CLIENTS_TAB,
    DIRECTORIES_TAB,
    FILE_SYSTEMS_TAB,
    BlocklistEntry,
    CephFsDirectory,
    CephFsKey,
    CephFsSession,
    DirectorySnapshot,
)
from nasclustergui.subsystems.ceph.cephfs.plans import plan_delete_file_system
from nasclustergui.subsystems.ceph.cephfs.server_plans import unmanaged_reason
from nasclustergui.subsystems.ceph.features import FeatureTab
from nasclustergui.subsystems.ceph.model import CephFileSystem, CephState

_dialog = dialogs_in("nasclustergui.subsystems.ceph.cephfs")
_table_action = partial(RowAction, needs_no_selection=True)


def tabs() -> list[FeatureTab]:
    return [
        FeatureTab("cephfs", FILE_SYSTEMS_TAB, "CephFS", _file_system_actions()),
        FeatureTab("cephfs", DIRECTORIES_TAB, _("Directories"), _directory_actions(), is_shown=_has_file_system),
        FeatureTab("cephfs", CLIENTS_TAB, _("Clients"), _client_actions(), is_shown=_has_file_system),
    ]


def _has_file_system(state: CephState) -> bool:
    return bool(state.file_systems)


def _action_on(kind: type, **options: Any) -> Callable[..., RowAction]:
    return partial(RowAction, applies_to=lambda item: isinstance(item, kind), **options)


def _file_system_actions() -> list[RowAction]:
    action = _action_on(CephFileSystem)
    server_action = partial(
        _table_action,
        menu_group="servers",
        keywords="mds",
        unavailable_reason=lambda state, _row: unmanaged_reason(state),
    )
    return [
        _table_action(
            "create", _("Create file system…"), "plus", _dialog("dialogs:CreateFileSystemDialog"), keywords="new"
        ),
        action("edit", _("Edit…"), "pencil", _dialog("dialogs:EditFileSystemDialog")),
        server_action("add-server", _("Add metadata servers…"), "server", _dialog("dialogs:AddServersDialog")),
        server_action("remove-server", _("Remove metadata server…"), "minus", _dialog("dialogs:RemoveServerDialog")),
        action("remove", _("Delete…"), "trash-2", plan_delete_file_system, button_kind="danger", menu_group="remove"),
    ]


def _directory_actions() -> list[RowAction]:
    action = _action_on(
        CephFsDirectory, unavailable_reason=lambda _state, directory: directory_plans.subvolume_reason(directory)
    )
    removal = {"button_kind": "danger", "menu_group": "remove"}
    return [
        action("create", _("Create directory…"), "plus", _dialog("dialogs:CreateDirectoryDialog"), keywords="new"),
        action("edit", _("Set quota…"), "gauge", _dialog("dialogs:QuotaDialog")),
        action("snapshot", _("Create snapshot…"), "camera", _dialog("dialogs:SnapshotDialog")),
        _action_on(CephFsDirectory)("key", _("Create key…"), "key-round", _dialog("dialogs:CreateKeyDialog")),
        action("remove", _("Delete…"), "trash-2", directory_plans.plan_delete_directory, **removal),
        _action_on(DirectorySnapshot)(
            "remove", _("Delete snapshot…"), "trash-2", directory_plans.plan_delete_snapshot, **removal
        ),
    ]


def _client_actions() -> list[RowAction]:
    key_action = partial(
        RowAction,
        applies_to=lambda item: isinstance(item, CephFsKey) and not item.has_other_uses,
        selection_hint=_("Select a key that is only for CephFS."),
    )
    return [
        _table_action("create", _("Create key…"), "plus", _dialog("dialogs:CreateKeyDialog"), has_button=True),
        key_action("mount", _("Mount instructions…"), "terminal", has_button=True, keywords="fstab fuse secret"),
        _action_on(CephFsSession)(
            "evict", _("Evict…"), "unplug", client_plans.plan_evict_client, button_kind="danger", has_button=True
        ),
        _action_on(BlocklistEntry)(
            "unblock", _("Remove from blocklist…"), "lock-open", client_plans.plan_unblock_client
        ),
        key_action(
            "remove",
            _("Delete…"),
            "trash-2",
            _dialog("dialogs:DeleteKeyDialog"),
            button_kind="danger",
            menu_group="remove",
        ),
    ]
