"""The forms for acquiring a lock and campaigning in an election. Each store adds `make_plan`."""

import platform

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QLineEdit, QSpinBox, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.ui.plans.form import PlanForm

LOCKS_PREFIX = "/cluster/locks/"
ELECTIONS_PREFIX = "/cluster/elections/"
_MAX_TTL = 24 * 3600  # seconds; longer TTLs make no sense for manual use
DEFAULT_TTL = 60  # seconds


class _PrefixedNameForm(PlanForm):
    """A form whose name field starts with a suggested prefix, which alone is incomplete rather than invalid."""

    name: QLineEdit
    name_hint: str  # untranslated

    def validation_error(self) -> str:
        reason = super().validation_error()
        if self.name.text() not in ("", LOCKS_PREFIX, ELECTIONS_PREFIX):
            return reason
        self.fields["name"].set_error_text("")
        return _("Enter a name.")


class AcquireLockForm(_PrefixedNameForm):
    def __init__(self, profile: Profile, parent: QWidget) -> None:
        subtitle = _("Held until you release it or close this window.")
        super().__init__(
            title=_("Acquire lock"), description=subtitle, profile=profile, size=QSize(640, 520), parent=parent
        )
        self.name = QLineEdit(LOCKS_PREFIX)
        self.ttl = ttl_spin_box(DEFAULT_TTL)
        text = _(self.name_hint)
        name = self.add_field("name", _("Name"), self.name, text)
        text = _("How long other clients must wait if this workstation fails.")
        self.build_form(name, self.add_field("ttl", _("TTL (seconds)"), self.ttl, text))
        self.name.setFocus()
        self.name.end(False)


class CampaignForm(_PrefixedNameForm):
    def __init__(self, profile: Profile, parent: QWidget) -> None:
        subtitle = _("You stay leader until you resign or close this window.")
        super().__init__(
            title=_("Campaign in the election"),
            description=subtitle,
            profile=profile,
            size=QSize(640, 560),
            parent=parent,
        )
        self.name = QLineEdit(ELECTIONS_PREFIX)
        self.value = QLineEdit(platform.node())
        name = self.add_field("name", _("Name"), self.name, _(self.name_hint))
        text = _("The value that observers of the election see.")
        self.build_form(name, self.add_field("value", _("Value"), self.value, text))
        self.name.setFocus()
        self.name.end(False)


def ttl_spin_box(value: int) -> QSpinBox:
    spin_box = QSpinBox()
    spin_box.setRange(1, _MAX_TTL)
    spin_box.setGroupSeparatorShown(True)
    spin_box.setValue(value)
    return spin_box
