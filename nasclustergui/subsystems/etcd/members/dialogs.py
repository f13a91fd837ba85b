"""The dialogs for adding a member, compacting the history and saving a snapshot."""

from functools import partial
from pathlib import Path

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QComboBox, QLineEdit, QSpinBox, QWidget

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.home_paths import expand_home
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import format_count
from nasclustergui.local.new_files import timestamped_path
from nasclustergui.machines.service_catalog import ETCD_PEER_PORT
from nasclustergui.remote.etcd.endpoint import parse_endpoint
from nasclustergui.subsystems.etcd.members import plans
from nasclustergui.subsystems.etcd.model import EtcdState
from nasclustergui.ui.plans.form import PlanForm
from nasclustergui.ui.widgets.list_fields import PathField
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    button,
    row,
)

_SPIN_BOX_LIMIT = 2**31 - 1


class AddMemberDialog(PlanForm):
    """Asks for a new member's name and peer URL, which a button per node can fill in."""

    def __init__(self, state: EtcdState, profile: Profile, parent: QWidget) -> None:
        subtitle = _("Start etcd on the new member afterwards. Nothing is changed until you run the plan.")
        super().__init__(
            title=_("Add etcd member"), description=subtitle, profile=profile, size=QSize(680, 560), parent=parent
        )
        self._state = state
        self.name = QLineEdit()
        self.url = QLineEdit()
        text = _("The member's ETCD_NAME, usually its host name.")
        name = self.add_field("name", _("Name"), self.name, text)
        url = self.add_field("url", _("Peer URL"), self.url, _("The URL at which the other members reach it."))
        self.learner = QCheckBox(_("Add as a learner (non-voting until it is promoted)"))
        self.learner.setChecked(True)
        member_nodes = {m.node for m in state.members}
        non_member_nodes = [node for node in profile.nodes if node.name not in member_nodes]
        node_buttons = [
            button(node.name, small=True, icon="server", on_click=partial(self.fill_from_node, node.name, node.host))
            for node in non_member_nodes
        ]
        self.revalidate_on_change(self.learner)
        self.build_form(row(*node_buttons, FLEXIBLE_SPACE, gap=6), name, url, self.learner)
        self.name.setFocus()

    def fill_from_node(self, node: str, host: str) -> None:
        """Fill in a node's name and peer URL, using the scheme and port of the other members."""
        existing_url = next((url for m in self._state.members for url in m.peer_urls), "")
        scheme = "https"
        port = ETCD_PEER_PORT
        if existing_url:
            other = parse_endpoint(existing_url)
            scheme = "https" if other.tls else "http"
            port = other.port
        self.name.setText(node)
        self.url.setText(f"{scheme}://[{host}]:{port}" if ":" in host else f"{scheme}://{host}:{port}")

    def make_plan(self) -> Plan:
        urls = [url.strip() for url in self.url.text().split(",") if url.strip()]
        name = self.name.text().strip()
        if not name:
            raise InvalidInput(_("Enter the member name."))
        return plans.plan_add_member(self._state, self._cluster_name, name, urls, learner=self.learner.isChecked())


class CompactDialog(PlanForm):
    def __init__(self, state: EtcdState, profile: Profile, parent: QWidget) -> None:
        subtitle = _("Discards old revisions of the keys. Nothing is changed until you run the plan.")
        super().__init__(
            title=_("Compact the etcd history"),
            description=subtitle,
            profile=profile,
            size=QSize(640, 440),
            parent=parent,
        )
        self._state = state
        newest = plans.latest_revision(state) or 0
        self.keep_spin_box = QSpinBox()
        self.keep_spin_box.setRange(0, min(max(0, newest - 1), _SPIN_BOX_LIMIT))
        self.keep_spin_box.setValue(plans.DEFAULT_KEPT_REVISIONS)
        self.keep_spin_box.setGroupSeparatorShown(True)
        hint = _("The current revision is {n}.").format(n=format_count(newest))
        self.build_form(self.add_field("keep", _("Revisions to keep"), self.keep_spin_box, hint))

    def make_plan(self) -> Plan:
        return plans.plan_compact(self._state, self._cluster_name, self.keep_spin_box.value())


class SnapshotDialog(PlanForm):
    def __init__(self, state: EtcdState, profile: Profile, parent: QWidget) -> None:
        subtitle = _("Saves all keys, users and roles to a file on this workstation.")
        super().__init__(
            title=_("Save an etcd snapshot"), description=subtitle, profile=profile, size=QSize(720, 480), parent=parent
        )
        self._state = state
        voters = [m for m in state.members if m.healthy and not m.is_learner and m.endpoint]
        self._members = sorted(voters, key=lambda m: (m.is_leader, m.label))  # followers first
        self.member = QComboBox()
        for member in self._members:
            self.member.addItem(
                _("{member} (leader)").format(member=member.label) if member.is_leader else member.label
            )
        text = _("The default is a follower, to keep the load off the leader.")
        source = self.add_field("member", _("Member"), self.member, text)
        hint = _("An existing file is never overwritten.")
        self.fields["path"] = target = PathField(_("File"), _("Save an etcd snapshot"), hint, new_file=True)
        self.path = target.edit
        self.path.setText(timestamped_path(f"etcd-{profile.name}", ".db"))
        self.revalidate_on_change(self.path)
        self.build_form(source, target)

    def make_plan(self) -> Plan:
        if not self._members:
            raise InvalidInput(_("No member is online."))
        path = expand_home(self.path.text().strip())
        if not Path(path).is_absolute():
            raise InvalidInput(_("Specify an absolute path for the file."), field="path")
        return plans.plan_snapshot(self._state, self._cluster_name, self._members[self.member.currentIndex()], path)
