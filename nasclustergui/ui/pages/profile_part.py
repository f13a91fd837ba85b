"""A subsystem's part of the profile form, which says how to connect to it."""

from collections.abc import Mapping
from typing import Any

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.core.profile import Profile
from nasclustergui.ui.widgets.parts import Field


class ProfileFormSection(QWidget):
    """One card of the profile form.

    Attributes:
        fields: The fields, keyed by the names used in `core.profile_validation`.

    Signals:
        edited: The user changed a value.
        autofill_requested: Asks the dialog to call `read_autofill_values` in a worker thread, and then
            `apply_autofill_values`.
    """

    edited = Signal()
    autofill_requested = Signal()
    fields: Mapping[str, Field]

    def set_profile(self, profile: Profile) -> None:
        """Show a profile's values."""
        raise NotImplementedError

    def apply_to(self, profile: Profile) -> Profile:
        """Return the profile with the form's values applied."""
        raise NotImplementedError

    def read_autofill_values(self, profile: Profile) -> Any:
        """Derive values from the profile's nodes. May block."""

    def apply_autofill_values(self, found: Any) -> None:
        """Fill in the result of `read_autofill_values`."""
