"""The check boxes with which a form accepts the risks of NFS."""

from PySide6.QtWidgets import QCheckBox, QWidget

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.nfs.risks import NfsRisk
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.widgets.parts import col


class RiskCheckBoxes(QWidget):
    """Each of the `boxes` appears once the form's plan was refused for its risk."""

    def __init__(self, form: FormDialog) -> None:
        super().__init__(form)
        self.boxes = {
            NfsRisk.LOST_UPDATES: QCheckBox(_("Accept that NFS clients can lose each other's changes")),
            NfsRisk.BYPASS: QCheckBox(_("Accept that NFS clients bypass the share's restrictions")),
        }
        self.setLayout(col(*self.boxes.values(), gap=2))
        for widget in (self, *self.boxes.values()):
            widget.hide()
        form.revalidate_on_change(*self.boxes.values())

    def offer_for_error(self, error: NasError | None) -> None:
        if isinstance(error, InvalidInput) and error.field in NfsRisk:
            self.boxes[NfsRisk(error.field)].show()
            self.show()

    def accepted(self) -> tuple[NfsRisk, ...]:
        return tuple(risk for risk, box in self.boxes.items() if box.isChecked())
