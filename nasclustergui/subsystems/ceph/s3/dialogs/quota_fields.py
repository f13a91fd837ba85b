"""The quota in the form of a user or a bucket."""

import re

from PySide6.QtWidgets import QLineEdit

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.ceph.s3.model import Quota
from nasclustergui.subsystems.ceph.s3.steps import QuotaChange
from nasclustergui.subsystems.ceph.validation import format_exact_size, parse_quota
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.widgets.parts import side_by_side


class QuotaFields:
    """Adds its fields to a form, which shows `layout`."""

    def __init__(self, form: FormDialog, quota: Quota | None) -> None:
        quota = quota or Quota()
        self._initial_size = "" if quota.max_bytes is None else format_exact_size(quota.max_bytes)
        self._initial_objects = "" if quota.max_objects is None else str(quota.max_objects)
        self.size = QLineEdit(self._initial_size, placeholderText=_("No limit"))
        self.objects = QLineEdit(self._initial_objects, placeholderText=_("No limit"))
        self.layout = side_by_side(
            form.add_field("quota", _("Quota"), self.size, _("For example 500G")),
            form.add_field("objects", _("Maximum number of objects"), self.objects),
        )

    def change(self) -> QuotaChange:
        """Return the limits that were edited. Raises InvalidInput."""
        objects = self.objects.text().strip()
        if not re.fullmatch(r"[0-9]{0,19}", objects):
            raise InvalidInput(_("“{text}” is not a whole number").format(text=objects), field="objects")
        return QuotaChange(
            max_bytes=None if self.size.text() == self._initial_size else parse_quota(self.size.text()),
            max_objects=None if objects == self._initial_objects else int(objects or 0),
        )
