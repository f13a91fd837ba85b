"""The dialogs for SMB shares, users and addresses."""

from collections.abc import Iterator

from PySide6.QtWidgets import QDialog, QWidget

from nasclustergui.subsystems.share.benchmark.dialogs import BenchmarkShareDialog
from nasclustergui.subsystems.share.changes.dialog import ChangesDialog
from nasclustergui.subsystems.share.ctdb.dialogs import FloatingAddressesDialog, MoveAddressDialog
from nasclustergui.subsystems.share.failover import dialogs as failover
from nasclustergui.subsystems.share.failover.scrub.dialogs import ScrubScheduleDialog
from nasclustergui.subsystems.share.move.dialogs import MoveShareDialog
from nasclustergui.subsystems.share.server.dialogs import SmbServerDialog
from nasclustergui.subsystems.share.smb.connect_dialog import ConnectDialog
from nasclustergui.subsystems.share.smb.dialogs import CreateShareDialog, EditShareDialog
from nasclustergui.subsystems.share.subvolumes import dialogs as snapshots
from nasclustergui.subsystems.share.tuning.dialogs import TuneShareDialog
from nasclustergui.subsystems.share.usage.dialogs import UsageDialog
from nasclustergui.subsystems.share.users.dialogs import (
    AddSmbUserDialog,
    EditSmbUserDialog,
    SmbGroupDialog,
    SmbPasswordDialog,
)
from nasclustergui.subsystems.share.users.import_dialog import ImportUsersDialog
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from tests.support import failover_states, home_folder_states, share_moves, subvolume_states
from tests.support.domain_dialogs import domain_dialogs
from tests.support.shares import LOGGED, OFFICE, PROFILE, WITH_ROUND_TRIPS


def share_dialogs(window: QWidget) -> Iterator[QDialog]:
    context = DialogContext(OFFICE, PROFILE, window, BackgroundReader())
    yield CreateShareDialog(context)
    yield EditShareDialog(context, "sales")
    yield EditShareDialog(context._replace(state=home_folder_states.HEALTHY), "home")
    yield BenchmarkShareDialog(context._replace(state=WITH_ROUND_TRIPS), "team")
    yield TuneShareDialog(context, "team")
    yield ChangesDialog(context, "team")
    yield ChangesDialog(context._replace(state=LOGGED), "sales")
    yield SmbServerDialog(context)
    yield ConnectDialog(context, "sales")
    yield AddSmbUserDialog(context)
    yield EditSmbUserDialog(context, "alice")
    yield ImportUsersDialog(context)
    yield SmbPasswordDialog(context, "alice")
    yield SmbGroupDialog(context, "sales")
    yield from domain_dialogs(window)
    yield MoveAddressDialog(context, "node2")
    yield FloatingAddressesDialog(context)
    yield from _failover_dialogs(context._replace(state=failover_states.HEALTHY))
    for kind in (
        snapshots.CreateShareSnapshotDialog,
        snapshots.ShareScheduleDialog,
        snapshots.RemoveShareScheduleDialog,
    ):
        yield kind(context._replace(state=subvolume_states.HEALTHY), "projects")


def _failover_dialogs(context: DialogContext) -> Iterator[QDialog]:
    facts = failover_states.facts()
    create = failover.CreateFailoverVolumeDialog(PROFILE, BackgroundReader(), context.parent)
    create.name.setText("scans")
    create.volume_size.setText("100GB")
    create.show_facts(facts)
    yield create
    yield UsageDialog(context, "fast", "projects", {})
    move = MoveShareDialog(context, "sales")
    move.show_facts("fast", share_moves.FACTS)
    yield move
    yield failover.MoveFailoverVolumeDialog(context, "fast")
    yield ScrubScheduleDialog(
        context._replace(state=failover_states.with_holder(scrub=failover_states.SCRUBBED)), "fast"
    )
    yield failover.RegisterVolumeNameDialog(context._replace(state=failover_states.IN_DOMAIN), "fast")
    for kind in (failover.GrowFailoverVolumeDialog, failover.VolumeAddressDialog, failover.DeleteFailoverVolumeDialog):
        dialog = kind(context, "fast")
        dialog.show_facts(facts)
        yield dialog
