"""The dialogs of Ceph's operations, fed with a state."""

from dataclasses import replace

from PySide6.QtWidgets import QLabel, QWidget

from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.subsystems.ceph.flags.dialogs import ClusterFlagsDialog
from nasclustergui.subsystems.ceph.images.dialogs import MapImageDialog
from nasclustergui.subsystems.ceph.model import Pool
from nasclustergui.subsystems.ceph.osds.dialogs import AddOsdsDialog
from nasclustergui.subsystems.ceph.pools.dialogs import EditPoolDialog
from nasclustergui.subsystems.ceph.safeguards.dialogs import CephAccessDialog
from nasclustergui.subsystems.ceph.safeguards.port_filter import CephAccessFacts
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from tests.plans.ceph_operations import SURVEY
from tests.recorded.ceph_states import NODES, healthy
from tests.recorded.ceph_troubles.safeguards import guarded

PROFILE = Profile(name="office", nodes=tuple(NodeProfile(name, name) for name in NODES))


def dialog_context(state):
    return DialogContext(state, PROFILE, QWidget(), BackgroundReader())


def test_pool_settings_that_were_not_edited_are_not_planned():
    context = dialog_context(replace(healthy(), pools=(Pool(1, "vms", size=1, min_size=1, quota_bytes=10**9 + 1),)))
    dialog = EditPoolDialog(context, "vms")
    assert not dialog.review_button.isEnabled()
    dialog.object_quota.setText("5")
    assert [str(step.command) for step in dialog.plan.steps] == ["ceph osd pool set-quota vms max_objects 5"]


def test_second_mapping_must_be_allowed_explicitly():
    context = dialog_context(healthy())
    dialog = MapImageDialog(context, "vms/database")
    assert "mapped on node2" in dialog.validation_error()
    dialog.shared.setChecked(True)
    assert dialog.plan.consequences[0].severity is Severity.CRITICAL


def test_osds_can_be_added_while_another_node_is_unreachable():
    context = dialog_context(healthy())
    dialog = AddOsdsDialog(context)
    dialog.show_surveys({"node1": SURVEY, "node2": NasError("node2 is unreachable")})
    assert not dialog.review_button.isEnabled()
    dialog.disks["node1", "/dev/sdd"].setChecked(True)
    assert dialog.plan.nodes == ("node1",)


def test_flag_shows_its_effect():
    context = dialog_context(healthy())
    dialog = ClusterFlagsDialog(context)
    assert "All reads and writes of all clients stop" in [label.text() for label in dialog.findChildren(QLabel)]


def test_clients_are_listed_once_they_are_read():
    context = dialog_context(guarded())
    dialog = CephAccessDialog(context)
    dialog.show_facts(CephAccessFacts(guarded()))
    assert dialog.clients.text() == "10.5.0.0/24"
    assert not dialog.review_button.isEnabled()
    dialog.clients.setText("10.6.0.1, 10.6.0.2")
    assert dialog.plan.consequences[0].title.endswith(": 10.6.0.1, 10.6.0.2")
