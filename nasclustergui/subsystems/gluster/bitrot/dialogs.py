"""The dialog for bitrot settings: scrub frequency, throttle and signing delay."""

from collections.abc import Mapping

from PySide6.QtWidgets import QComboBox, QSpinBox, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.gluster.bitrot.model import DEFAULT_SIGNING_SECONDS, FREQUENCIES, THROTTLES
from nasclustergui.subsystems.gluster.dialogs.base import CompactPlanDialog, PlanFactory
from nasclustergui.ui.widgets.parts import Field, combo


def frequency_labels() -> dict[str, str]:
    """Return the label for each of gluster's frequency values."""
    labels = (_("Hourly"), _("Daily"), _("Weekly"), _("Every two weeks"), _("Monthly"))
    return dict(zip(FREQUENCIES, labels, strict=True))


def throttle_labels() -> dict[str, str]:
    """Return the label for each of gluster's throttle values."""
    return dict(zip(THROTTLES, (_("Lazy: lowest load"), _("Normal"), _("Aggressive: fastest")), strict=True))


class BitrotSettingsDialog(CompactPlanDialog):
    """Edits the bitrot settings and plans the values that changed."""

    def __init__(
        self,
        volume: str,
        current_settings: Mapping[str, str],
        plan_factory: PlanFactory,
        profile: Profile | None,
        parent: QWidget,
    ) -> None:
        """`current_settings` maps "scrub-frequency", "scrub-throttle" and "signing-time" to values.

        `plan_factory` receives the same keys.
        """
        subtitle = _("How often all files are checked against their signatures.")
        super().__init__(_("Change bitrot settings of {volume}").format(volume=volume), subtitle, profile, parent)
        self.frequency = _combo_box(frequency_labels(), current_settings.get("scrub-frequency", "biweekly"))
        self.throttle = _combo_box(throttle_labels(), current_settings.get("scrub-throttle", "lazy"))
        seconds = int(current_settings.get("signing-time", str(DEFAULT_SIGNING_SECONDS)))
        self.signing_delay = QSpinBox(minimum=1, maximum=86_400, suffix=_(" seconds"), value=seconds)
        hint = _("The default is 120. A file is not signed while it is open.")
        self.fields = {
            "scrub-frequency": Field(_("Scrub frequency"), self.frequency),
            "scrub-throttle": Field(_("Scrub throttle"), self.throttle),
            "signing-time": Field(_("Signing delay after the last write"), self.signing_delay, hint),
        }
        self.set_form(list(self.fields.values()), lambda: plan_factory(self.values()))

    def values(self) -> dict[str, str]:
        return {
            "scrub-frequency": str(self.frequency.currentData()),
            "scrub-throttle": str(self.throttle.currentData()),
            "signing-time": str(self.signing_delay.value()),
        }


def _combo_box(labels: Mapping[str, str], current: str) -> QComboBox:
    box = combo((text, value) for value, text in labels.items())
    box.setCurrentIndex(max(0, box.findData(current)))
    return box
