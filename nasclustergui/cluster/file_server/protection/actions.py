"""The actions of the Data tab of the Protection page."""

from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import _

SHOW_DATA_ACTION = "protection.data"


def protection_actions() -> list[RowAction]:
    hint = _("Select a volume or share.")
    return [
        RowAction("restore", _("Restore files…"), "history", applies_to=lambda item: item.source, selection_hint=hint),
        RowAction("sheet", _("Save recovery sheet…"), "file-text", applies_to=lambda item: item.job),
        RowAction("job", _("Show job"), "shield", applies_to=lambda item: item.job),
    ]
