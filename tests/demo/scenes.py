"""The pictures of the manual that need no lab, by file name. `python -m tests.demo.screenshots --docs` takes them."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from enum import Enum, auto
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
from nasclustergui.subsystems.gluster.benchmark.dialogs import BenchmarkDialog
from nasclustergui.subsystems.gluster.benchmark.model import BenchmarkSettings
from nasclustergui.subsystems.gluster.replicas.dialogs import RepairSourceDialog
from nasclustergui.subsystems.logs.dialogs.loki import LokiSetupDialog
from nasclustergui.subsystems.logs.loki_setup.model import LokiNodeFacts, LokiSetupState
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from tests.recorded import pools
from tests.recorded.power_states import RUNNING, shutdown_facts
from tests.support.cluster_scenes import PROFILE
from tests.support.credential_facts import credential_facts
from tests.support.disk_surveys import disk_output, survey_of
from tests.support.domain_dialogs import join_dialog
from tests.support.grafana_states import grafana_facts
from tests.support.replica_states import DIFFERENCES
from tests.support.restore_dialogs import restore_browser
from tests.support.restore_scenes import BACKUP
from tests.support.share_import_dialogs import share_import_dialogs
from tests.support.share_permission_dialogs import share_permission_dialogs


class Moment(Enum):
    """A time in the demo recording."""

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


SCENES: dict[str, DemoScene | DialogScene] = {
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
    "ceph-health": DemoScene("ceph.health"),
    "cephfs": DemoScene("ceph.cephfs"),
    "change-address": DialogScene(lambda window: ChangeAddressDialog("node3", PROFILE, BackgroundReader(), window)),
    "clients": DemoScene("gluster.clients:projects"),
    "cluster-backup": DialogScene(_cluster_backup_dialog),
    "consul": DemoScene("consul.show:services"),
    "consul-sessions": DemoScene("window:Consul", ("Sessions and locks",)),
    "copy-keys": DialogScene(lambda window: CopyKeysDialog(PROFILE, Mock(), window)),
    "docker": DemoScene("docker.tab:services"),
    "domain-join": DialogScene(join_dialog),
    "drbd": DemoScene("window:DRBD"),
    "grafana-setup": DialogScene(lambda window: GrafanaSetupDialog(grafana_facts(), GrafanaFrontend(), window)),
    "heal-section": DemoScene("gluster.healing:projects", moment=Moment.FAULT),
    "incident-bundle": DemoScene("window:Export incident bundle…"),
    "k3s": DemoScene("k3s.tab:workloads"),
    "k3s-install": DialogScene(lambda window: InstallServiceDialog(PROFILE, BackgroundReader(), window, service="k3s")),
    "keys": DemoScene("etcd.open:/cluster/config/global/timezone"),
    "logs": DemoScene("window:Logs"),
    "loki-setup": DialogScene(_loki_dialog),
    "members": DemoScene("config.members"),
    "monitoring": DemoScene("monitoring.tab:charts"),
    "nfs-exports": DemoScene("share.nfs"),
    "nodes": DemoScene("window:Nodes"),
    "options": DemoScene("gluster.options:projects"),
    "prepare-disk": DialogScene(
        lambda window: PrepareDiskDialog(survey_of(disk_output("sdb")), "/dev/sdb", PROFILE, window)
    ),
    "access": DemoScene("window:Access"),
    "protection": DemoScene("window:Protection", ("projects",)),
    "quorum": DemoScene("gluster.quorum:projects", moment=Moment.FAULT),
    "verify": DialogScene(lambda window: RepairSourceDialog(DIFFERENCES[0], Mock(), PROFILE, window)),
    "quota": DemoScene("gluster.quota:projects"),
    "rebuild": DialogScene(
        lambda window: RebuildDialog(RebuildRequest("node3", "node3"), PROFILE, BackgroundReader(), window)
    ),
    "receivers": DemoScene("window:Alerts", ("Receivers",)),
    "recording": DemoScene("window:Nodes", moment=Moment.FAULT, shows_playback_bar=True),
    "replace-credentials": DialogScene(_credentials_dialog),
    "restore-files": DialogScene(lambda window: restore_browser(JobRunner(window), parent=window, point_id=BACKUP.id)),
    "scaling": DemoScene("window:Scaling"),
    "search": DemoScene("window:Overview", ("Search or run…",), typed="nas3"),
    "service-discovery": DemoScene("window:Service discovery"),
    "share-import": DialogScene(lambda window: next(share_import_dialogs(window))),
    "share-permissions": DialogScene(lambda window: next(share_permission_dialogs(window))),
    "share-users": DemoScene("share.users"),
    "shares": DemoScene("share.smb"),
    "shutdown": DialogScene(
        lambda window: ShutdownClusterDialog(lambda done, _failed: done(shutdown_facts(RUNNING)), PROFILE, window)
    ),
    "snapshots": DemoScene("gluster.snapshots"),
    "storage-degraded": DemoScene("window:GlusterFS", moment=Moment.FAULT),
    # The scenes of one moment share a window. These come last because they leave it changed.
    "reboot": DemoScene("window:Nodes", ("nas1", "Reasons"), moment=Moment.FAULT),
    "recording-compare": DemoScene(
        "window:Nodes", ("Compare…", Moment.END), moment=Moment.FAULT, shows_playback_bar=True
    ),
    "what-if": DemoScene("overview.simulate_failure:nas4"),
}
