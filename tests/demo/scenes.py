"""The pictures of the manual that are taken in the demo, by file name. `./run pictures` renews them."""

from collections.abc import Callable
from dataclasses import dataclass, replace
from enum import Enum, auto
from functools import partial
from itertools import islice
from unittest.mock import Mock

from PySide6.QtWidgets import QDialog, QWidget

from nasclustergui.cluster.add_service.dialog import InstallServiceDialog
from nasclustergui.cluster.addresses.dialogs import ChangeAddressDialog
from nasclustergui.cluster.backup.dialogs.backup import ClusterBackupDialog
from nasclustergui.cluster.backup.file import SUFFIX
from nasclustergui.cluster.credentials.dialogs import ReplaceCredentialsDialog
from nasclustergui.cluster.disks.dialog import PrepareDiskDialog
from nasclustergui.cluster.grafana.dialogs import GrafanaSetupDialog
from nasclustergui.cluster.grafana.plans import GrafanaFrontend
from nasclustergui.cluster.power.dialogs import ShutdownClusterDialog
from nasclustergui.cluster.rebuild.dialog import RebuildDialog
from nasclustergui.cluster.rebuild.model import RebuildRequest
from nasclustergui.cluster.store_switch.dialog import CopyKeysDialog
from nasclustergui.core.clock import wall_time
from nasclustergui.core.cluster_lock import LockState, LockStatus
from nasclustergui.core.objects import open_row_action_id
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.consul.recovery.dialogs import QuorumRecoveryDialog
from nasclustergui.subsystems.gluster.benchmark.dialogs import BenchmarkDialog
from nasclustergui.subsystems.gluster.benchmark.model import BenchmarkSettings
from nasclustergui.subsystems.gluster.replicas.dialogs import RepairSourceDialog
from nasclustergui.subsystems.gluster.volumes.plans import plan_delete, plan_heal
from nasclustergui.subsystems.logs.dialogs.loki import LokiSetupDialog
from nasclustergui.subsystems.logs.loki_setup.model import LokiNodeFacts, LokiSetupState
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.plans.dialog import PlanDialog
from tests.gui.dialog_scenes import HOLDER
from tests.gui.setup_scenes import setup_wizards
from tests.recorded import pools
from tests.recorded.power_states import RUNNING, shutdown_facts
from tests.support.cluster_scenes import PROFILE
from tests.support.consul_dialogs import consul_dialogs
from tests.support.credential_facts import credential_facts
from tests.support.data_disk_dialogs import replace_disk_dialog
from tests.support.disk_surveys import disk_output, survey_of
from tests.support.domain_dialogs import join_dialog
from tests.support.drbd_dialogs import drbd_operation_dialogs
from tests.support.grafana_states import grafana_facts
from tests.support.replica_states import DIFFERENCES
from tests.support.report_dialog import report_dialog
from tests.support.restore_dialogs import restore_browser, rollback_dialog
from tests.support.restore_scenes import BACKUP
from tests.support.share_import_dialogs import share_import_dialogs
from tests.support.share_permission_dialogs import share_permission_dialogs
from tests.support.smb_setup_dialog import smb_setup_dialog


class Moment(Enum):
    """A time in the demo recording."""

    OPENING = auto()
    FAULT = auto()  # shortly after the disk has failed
    END = auto()


@dataclass(frozen=True)
class DemoScene:
    """A page or dialog of the demo.

    Attributes:
        action: A command of the menu bar, such as "window:Nodes", or an action of a page, such as "config.keys".
        choices: The texts of the tabs, views, rows and buttons to choose afterwards, and times to go to, in order.
        typed: What to type into the field that then has the focus.
    """

    action: str
    choices: tuple[str | Moment, ...] = ()
    typed: str = ""
    moment: Moment = Moment.END
    shows_playback_bar: bool = False


@dataclass(frozen=True)
class DialogScene:
    """A dialog that the demo cannot open, because it needs a connection. `build` takes the main window."""

    build: Callable[[QWidget], QDialog]
    moment: Moment = Moment.END


def _cluster_backup_dialog(window: QWidget) -> QDialog:
    dialog = ClusterBackupDialog(Mock(profile=PROFILE), JobRunner(window), window)
    dialog.file.edit.setText(f"/media/usb/{PROFILE.name}{SUFFIX}")
    return dialog


def _credentials_dialog(window: QWidget) -> QDialog:
    dialog = ReplaceCredentialsDialog(lambda done, _failed: done(credential_facts()), PROFILE, window)
    dialog.setFixedHeight(540)  # The last consequences name a temporary folder
    return dialog


def _loki_dialog(window: QWidget) -> QDialog:
    nodes = tuple(LokiNodeFacts(node.name, (node.host,)) for node in PROFILE.nodes)
    dialog = LokiSetupDialog(LokiSetupState(nodes), PROFILE, window)
    dialog.source.add_repository.setChecked(True)
    return dialog


def _consul_recovery_dialog(window: QWidget) -> QDialog:
    return next(dialog for dialog in consul_dialogs(window) if isinstance(dialog, QuorumRecoveryDialog))


def _volume_plan_dialog(planner: Callable[..., Plan], window: QWidget) -> PlanDialog:
    volume = pools.volume()
    return PlanDialog(planner(volume, pools.state(volume), PROFILE.name), PROFILE, Mock(), window)


def _locked_plan_dialog(window: QWidget) -> QDialog:
    dialog = _volume_plan_dialog(partial(plan_heal, full=True), window)
    holder = replace(HOLDER, plan_title="Rebalance volume media", started_at=wall_time() - 300)
    dialog.set_lock_status(LockStatus(LockState.HELD_BY_OTHER, holder))
    return dialog


def _setup_step(index: int) -> DialogScene:
    return DialogScene(lambda window: next(islice(setup_wizards(window, JobRunner(window)), index, None)))


SCENES: dict[str, DemoScene | DialogScene] = {
    "access": DemoScene("window:Access"),
    "access-certificates": DemoScene("config.access", ("Certificates",)),
    "add-service": DialogScene(
        lambda window: InstallServiceDialog(PROFILE, BackgroundReader(), window, service="docker")
    ),
    "alerts": DemoScene("window:Alerts", moment=Moment.FAULT),
    "audit-log": DemoScene("window:Audit log"),
    "balancer": DemoScene("window:Load balancer"),
    "benchmark": DialogScene(
        lambda window: BenchmarkDialog(pools.volume(), pools.state(), BenchmarkSettings(), PROFILE, window)
    ),
    "brick-down": DemoScene("window:Overview", moment=Moment.FAULT),
    "ceph-buckets": DemoScene("ceph.buckets"),
    "ceph-create-pool": DemoScene("ceph.pools", ("Create pool…", "Erasure-coded"), typed="media"),
    "ceph-health": DemoScene("ceph.health"),
    "cephfs": DemoScene("ceph.cephfs"),
    "change-address": DialogScene(lambda window: ChangeAddressDialog("node3", PROFILE, BackgroundReader(), window)),
    "changes-live": DemoScene("window:etcd", ("Changes",)),
    "clients": DemoScene("gluster.clients:projects"),
    "cluster-backup": DialogScene(_cluster_backup_dialog),
    "consul": DemoScene("consul.show:services"),
    "consul-recovery": DialogScene(_consul_recovery_dialog),
    "consul-register": DialogScene(lambda window: next(consul_dialogs(window))),
    "consul-sessions": DemoScene("window:Consul", ("Sessions and locks",)),
    "coordination": DemoScene("window:etcd", ("Coordination", "Leases")),
    "copy-keys": DialogScene(lambda window: CopyKeysDialog(PROFILE, Mock(), window)),
    "disks-and-space": DemoScene("window:Storage"),
    "docker": DemoScene("docker.tab:services"),
    "domain-join": DialogScene(join_dialog),
    "drbd": DemoScene("window:DRBD"),
    "drbd-create": DialogScene(lambda window: next(drbd_operation_dialogs(window))),
    "replace-disk": DialogScene(replace_disk_dialog),
    "failed-disk": DemoScene("gluster.failed-disk:projects", moment=Moment.FAULT),
    "grafana-setup": DialogScene(lambda window: GrafanaSetupDialog(grafana_facts(), GrafanaFrontend(), window)),
    "heal-section": DemoScene("gluster.healing:projects", moment=Moment.FAULT),
    "incident-bundle": DemoScene("window:Export incident bundle…"),
    "k3s": DemoScene("k3s.tab:workloads"),
    "k3s-drain": DemoScene("k3s.tab:nodes", ("nas2", "Drain…")),
    "k3s-install": DialogScene(lambda window: InstallServiceDialog(PROFILE, BackgroundReader(), window, service="k3s")),
    "keys": DemoScene("etcd.open:/cluster/config/global/timezone"),
    "logs": DemoScene("window:Logs"),
    "loki-setup": DialogScene(_loki_dialog),
    "members": DemoScene("config.members"),
    "monitoring": DemoScene("monitoring.tab:charts"),
    "nfs-exports": DemoScene("share.nfs"),
    "nodes": DemoScene("window:Nodes"),
    "options": DemoScene("gluster.options:projects"),
    "overview": DemoScene("window:Overview", moment=Moment.OPENING),
    "plan": DialogScene(lambda window: _volume_plan_dialog(plan_delete, window)),
    "prepare-disk": DialogScene(
        lambda window: PrepareDiskDialog(survey_of(disk_output("sdb")), "/dev/sdb", PROFILE, window)
    ),
    "protection": DemoScene("window:Protection", ("projects",)),
    "quorum": DemoScene("gluster.quorum:projects", moment=Moment.FAULT),
    "quota": DemoScene("gluster.quota:projects"),
    "rebuild": DialogScene(
        lambda window: RebuildDialog(RebuildRequest("node3", "node3"), PROFILE, BackgroundReader(), window)
    ),
    "receivers": DemoScene("window:Alerts", ("Receivers",)),
    "recording": DemoScene("window:Nodes", moment=Moment.FAULT, shows_playback_bar=True),
    "replace-credentials": DialogScene(_credentials_dialog),
    "go-back-in-time": DialogScene(lambda window: rollback_dialog(JobRunner(window), parent=window)),
    "restore-files": DialogScene(lambda window: restore_browser(JobRunner(window), parent=window, point_id=BACKUP.id)),
    "scaling": DemoScene("window:Scaling"),
    "search": DemoScene("window:Nodes", ("Search or run…",), typed="nas3"),
    "setup-checks": _setup_step(1),
    "setup-machines": _setup_step(0),
    "share-import": DialogScene(lambda window: next(share_import_dialogs(window))),
    "share-page": DemoScene("share.smb", ("town-hall", "Open")),
    "share-permissions": DialogScene(lambda window: next(share_permission_dialogs(window))),
    "share-person": DemoScene(open_row_action_id("share.users", "anna")),
    "share-users": DemoScene("share.users"),
    "shares": DemoScene("share.smb"),
    "shutdown": DialogScene(
        lambda window: ShutdownClusterDialog(lambda done, _failed: done(shutdown_facts(RUNNING)), PROFILE, window)
    ),
    "smb-setup": DialogScene(smb_setup_dialog),
    "snapshots": DemoScene("gluster.snapshots", moment=Moment.OPENING),
    "storage": DemoScene("window:GlusterFS", ("Volumes", "projects")),
    "storage-degraded": DemoScene("window:GlusterFS", moment=Moment.FAULT),
    "two-admins": DialogScene(_locked_plan_dialog),
    "verify": DialogScene(lambda window: RepairSourceDialog(DIFFERENCES[0], Mock(), PROFILE, window)),
    # The scenes of one moment share a window. These come last because they leave it changed.
    "reboot": DemoScene("window:Nodes", ("nas1", "Reasons"), moment=Moment.FAULT),
    "recording-compare": DemoScene(
        "window:Nodes", ("Compare…", Moment.END), moment=Moment.FAULT, shows_playback_bar=True
    ),
    "weekly-report": DialogScene(report_dialog),
    "what-if": DemoScene("overview.simulate_failure:nas4"),
}
