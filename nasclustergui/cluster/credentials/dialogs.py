"""The dialog that selects the credentials to replace (Qt)."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QWidget

from nasclustergui.cluster.credentials.model import CredentialFacts, ReplacementSpec
from nasclustergui.cluster.credentials.plans import plan_replace_credentials
from nasclustergui.cluster.membership.leave.dialogs import FactsReader, PlanCheckDialog
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.ui.widgets.parts import Label, as_widget, col


class ReplaceCredentialsDialog(PlanCheckDialog):
    """`key_boxes` has a check box for each SSH key on the nodes, by fingerprint."""

    def __init__(self, read_facts: FactsReader, profile: Profile, parent: QWidget | None = None) -> None:
        about = _("Replaces the SSH key and the CA, such as after a workstation was stolen.")
        super().__init__(_("Replace credentials"), about, read_facts, profile, size=QSize(860, 680), parent=parent)
        self.key_boxes: dict[str, QCheckBox] = {}
        self._keys_layout = col(Label(_("SSH keys to remove"), "strong"), gap=6)
        self._keys = as_widget(self._keys_layout)
        self.keep_ca = self._check_box(_("Replace only the SSH key"))
        self.without_unreadable = self._check_box(_("Continue without the nodes that cannot be read"))
        self.ignore_other_uses = self._check_box(_("Replace the CA although other programs use it"))
        options = (self.keep_ca, self.without_unreadable, self.ignore_other_uses)
        self.lay_out_and_check(*options, self._keys)
        for widget in (self._keys, *options):
            widget.hide()

    def _check_box(self, text: str, *, is_checked: bool = False) -> QCheckBox:
        box = QCheckBox(text.replace("&", "&&"))
        box.setChecked(is_checked)
        box.toggled.connect(lambda _on: self.refresh())
        return box

    def set_facts(self, facts: CredentialFacts) -> None:
        self.facts = facts
        keys = facts.keys_by_fingerprint
        for fingerprint in self.key_boxes.keys() - keys.keys():
            self.key_boxes.pop(fingerprint).deleteLater()
        for fingerprint, key in keys.items():
            if fingerprint not in self.key_boxes:
                box = self._check_box(
                    f"{fingerprint} {key.comment}", is_checked=fingerprint in facts.revoked_by_default
                )
                self.key_boxes[fingerprint] = box
                self._keys_layout.addWidget(box)
        self._keys.setVisible(bool(keys))
        self.keep_ca.setVisible(bool(facts.authority or facts.authority_error) or self.keep_ca.isChecked())
        self.without_unreadable.setVisible(bool(facts.unreadable))
        self.ignore_other_uses.setVisible(bool(facts.authority and facts.authority.other_uses))

    def make_plan(self) -> Plan:
        spec = ReplacementSpec(
            revoke=tuple(key for key, box in self.key_boxes.items() if box.isChecked()),
            keep=tuple(key for key, box in self.key_boxes.items() if not box.isChecked()),
            without=tuple(self.facts.unreadable) if self.without_unreadable.isChecked() else (),
            keep_ca=self.keep_ca.isChecked(),
            ignore_other_uses=self.ignore_other_uses.isChecked(),
        )
        return plan_replace_credentials(self.facts, spec)
