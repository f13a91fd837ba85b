"""The part of the profile form that says where and how Ceph is queried."""

from dataclasses import replace

from PySide6.QtWidgets import QLineEdit

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import CephProfile, Profile
from nasclustergui.ui.pages.profile_part import ProfileFormSection
from nasclustergui.ui.widgets.list_fields import LinesEdit
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Field, Label, col


class CephProfileForm(ProfileFormSection):
    def __init__(self) -> None:
        super().__init__()
        self.nodes = LinesEdit(3)
        self.ceph_command = QLineEdit(placeholderText="ceph")
        self.rbd_command = QLineEdit()
        nodes_hint = _("The nodes that have Ceph's admin keyring, one per line. Leave empty if there is no Ceph.")
        command_hint = _("For example “cephadm shell -- ceph” or “/snap/bin/microceph.ceph”.")
        rbd_hint = _("Leave empty to derive it from the ceph command.")
        self.fields = {
            "ceph.nodes": Field(_("Admin nodes"), self.nodes, nodes_hint),
            "ceph.command": Field(_("ceph command"), self.ceph_command, command_hint),
            "ceph.rbd_command": Field(_("rbd command"), self.rbd_command, rbd_hint),
        }
        self.setLayout(col(Label("Ceph", "heading"), *self.fields.values(), FLEXIBLE_SPACE, gap=12))
        self.nodes.textChanged.connect(self.edited)
        self.ceph_command.textChanged.connect(self.edited)
        self.rbd_command.textChanged.connect(self.edited)

    def set_profile(self, profile: Profile) -> None:
        self.nodes.set_lines(profile.ceph.nodes)
        self.ceph_command.setText(profile.ceph.command)
        self.rbd_command.setText(profile.ceph.rbd_command)

    def apply_to(self, profile: Profile) -> Profile:
        settings = CephProfile(
            nodes=self.nodes.lines(),
            command=self.ceph_command.text().strip(),
            rbd_command=self.rbd_command.text().strip(),
        )
        return replace(profile, ceph=settings)


PART = CephProfileForm
