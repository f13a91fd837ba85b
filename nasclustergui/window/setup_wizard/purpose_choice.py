"""The choice of what the cluster is for, which decides the services that the wizard suggests."""

from PySide6.QtWidgets import QRadioButton, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.ui.widgets.parts import Label, col
from nasclustergui.window.setup_wizard.step import explained_option


class PurposeChoice(QWidget):
    def __init__(self) -> None:
        super().__init__()
        self.office = QRadioButton(_("Office file server"))
        self.other = QRadioButton(_("Something else"))
        office_text = _("Windows shares with a recycle bin and previous versions, notifications and disk monitoring.")
        options = (
            explained_option(self.office, office_text),
            explained_option(self.other, _("Choose the services yourself, such as containers or load balancers.")),
        )
        self.setLayout(col(Label(_("Purpose"), "label", "text_secondary"), *options, gap=6))
        self.office.setChecked(True)
