"""The actions of the Storage page."""

from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import _

PAGE_ID = "storage"
SHOW_DISKS_ACTION = "storage.disks"
SHOW_VOLUMES_ACTION = "storage.volumes"
ADD_SPACE_ACTION = "storage.add-space"  # Optionally with ":VOLUME"
REPLACE_DISK_ACTION = "storage.replace-disk"  # Optionally with ":NODE:SERIAL"


def disk_actions() -> list[RowAction]:
    return [
        RowAction(
            "replace",
            _("Replace disk…"),
            "replace",
            applies_to=lambda item: item.volumes,
            selection_hint=_("Select a disk that holds a volume."),
        ),
        RowAction("node", _("Show on its node"), "server"),
    ]


def volume_actions() -> list[RowAction]:
    return [RowAction("add-space", _("Add space…"), "plus"), RowAction("show", _("Show volume"), "arrow-right")]
