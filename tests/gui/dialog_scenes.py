"""Dialogs that cannot be reached by clicking through the sample cluster: login prompts, host keys, errors and
plans.
"""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from pathlib import Path
from unittest.mock import Mock

from PySide6.QtWidgets import QDialog, QWidget

from nasclustergui.cluster.add_service.dialog import InstallServiceDialog
from nasclustergui.cluster.add_service.offers import OFFERS_BY_ID
from nasclustergui.cluster.add_service.prerequisites_dialog import PrerequisitesDialog
from nasclustergui.cluster.addresses.dialogs import ChangeAddressDialog, RenameNodeDialog
from nasclustergui.cluster.disks.dialog import PrepareDiskDialog
from nasclustergui.cluster.grafana.dialogs import GrafanaSetupDialog, PushDashboardsDialog
from nasclustergui.cluster.grafana.plans import GrafanaFrontend
from nasclustergui.cluster.maintenance.dialog import MaintenanceDialog
from nasclustergui.cluster.membership.join.dialogs.add_node import AddNodeDialog
from nasclustergui.cluster.membership.join.dialogs.join_node import HeartbeatDialog, JoinDialog
from nasclustergui.cluster.membership.join.model import JoinCheck, JoinReport
from nasclustergui.cluster.membership.join.preflight import FindingsCallback
from nasclustergui.cluster.rebuild.dialog import RebuildDialog
from nasclustergui.cluster.rebuild.model import RebuildRequest
from nasclustergui.cluster.services.dialogs import RegisterInEtcdDialog
from nasclustergui.cluster.storage.add_space.dialog import AddSpaceDialog
from nasclustergui.cluster.store_switch.dialog import CopyKeysDialog
from nasclustergui.core.cluster_lock import LockHolder, LockState, LockStatus
from nasclustergui.core.command import Command
from nasclustergui.core.errors import HostKeyChanged, HostKeyUnknown, InvalidInput, NodeError, Unreachable
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.profile import Profile
from nasclustergui.core.prompts import LoginPrompt, PromptKind
from nasclustergui.keyvalue.keys.dialogs import MergeDialog
from nasclustergui.keyvalue.keys.drafts import EditConflict
from nasclustergui.keyvalue.keys.values import merge
from nasclustergui.local.profiles import StoredProfile
from nasclustergui.remote.ssh.host_keys import HostKeys
from nasclustergui.subsystems.backup.dialogs.job import AttachRepositoryDialog, BackupJobDialog
from nasclustergui.subsystems.backup.dialogs.retention import RetentionPreviewDialog
from nasclustergui.subsystems.balancer.dialogs.configuration import HaproxyConfigDialog
from nasclustergui.subsystems.balancer.dialogs.forms import ConfigDriftDialog
from nasclustergui.subsystems.balancer.following.dialogs import FollowServiceDialog
from nasclustergui.subsystems.docker.dialogs import access, forms, service, stack
from nasclustergui.subsystems.drbd.split_brain.dialogs import ResolveSplitBrainDialog
from nasclustergui.subsystems.etcd.access.view.section import AdminLoginDialog
from nasclustergui.subsystems.gluster.benchmark.dialogs import BenchmarkDialog
from nasclustergui.subsystems.gluster.benchmark.model import BenchmarkSettings
from nasclustergui.subsystems.gluster.quota.dialogs import QuotaSettingDialog
from nasclustergui.subsystems.gluster.quota.model import QUOTA_SETTINGS
from nasclustergui.subsystems.gluster.replicas.dialogs import RepairSourceDialog, VerifyDialog, VerifyScheduleDialog
from nasclustergui.subsystems.gluster.thin_pools.dialogs import GrowThinPoolDialog
from nasclustergui.subsystems.monitoring.alerts.rules import RulePreview
from nasclustergui.subsystems.monitoring.dialogs.notifications import ReceiversDialog, SilenceDialog
from nasclustergui.subsystems.monitoring.dialogs.receiver import NamedReceiverDialog
from nasclustergui.subsystems.monitoring.dialogs.report import HeartbeatUrlDialog
from nasclustergui.subsystems.monitoring.dialogs.rules import RuleDialog
from nasclustergui.subsystems.monitoring.dialogs.setup import PrometheusSetupDialog
from nasclustergui.subsystems.terminal.page.confirmations import confirm_close, confirm_paste
from nasclustergui.ui.charts.detail_chart import DetailChartDialog
from nasclustergui.ui.dialogs.errors import ErrorDialog
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.window import connection_test
from nasclustergui.window.cluster_chooser import confirm_profile_removal
from nasclustergui.window.cluster_opener import ClusterOpener
from nasclustergui.window.credential_prompts import CredentialDialog
from nasclustergui.window.host_key_dialog import HostKeyChangedDialog, HostKeyDialog
from nasclustergui.window.services_dialog import ServicesDialog
from nasclustergui.window.shortcuts_dialog import ShortcutsDialog
from tests.gui.connect_scenes import connect_dialogs
from tests.gui.setup_scenes import setup_wizards
from tests.recorded import drbd_states, pools
from tests.recorded.docker_troubles import mostly_locked
from tests.recorded.joining import inspection, verdict
from tests.support import (
    backup_jobs,
    balancer_scenes,
    docker_states,
    monitoring_states,
    node_addition,
    replica_states,
    service_scenes,
    thin_pools,
)
from tests.support.add_space import space_facts
from tests.support.ceph_dialogs import ceph_dialogs
from tests.support.cluster_scenes import PROFILE
from tests.support.consul_dialogs import consul_dialogs
from tests.support.data_disk_dialogs import replace_disk_dialog
from tests.support.disk_surveys import disk_output, survey_of
from tests.support.drbd_dialogs import drbd_operation_dialogs
from tests.support.grafana_states import grafana_facts
from tests.support.k3s_dialogs import k3s_dialogs
from tests.support.nfs_dialogs import nfs_dialogs
from tests.support.report_dialog import report_dialog
from tests.support.restore_dialogs import recovery_dialog, restore_browser, rollback_dialog
from tests.support.share_dialogs import share_dialogs
from tests.support.share_import_dialogs import share_import_dialogs
from tests.support.share_permission_dialogs import share_permission_dialogs
from tests.support.smb_setup_dialog import smb_setup_dialog

FINGERPRINT = "SHA256:YQm0VrXhAGLZ0c7b9xkKfD2QpJ4sN6tRuW8yE1iO3{:02}"
HOLDER = LockHolder(
    user="bert@desk-4",
    instance_id="b",
    plan_title="web",
    resource_path="gluster",
    plan_id="0123456789ab",
    started_at=1795452153.0,
    other_plan_count=0,
    create_revision=7,
)


def unreachable_dialogs(opener: ClusterOpener, folder: Path) -> Iterator[QDialog]:
    """Yield the dialogs, not yet opened. Files are written to `folder`."""
    window = opener.main_window
    yield ServicesDialog(window, opener.workspace.controller.state)
    yield PrerequisitesDialog(OFFERS_BY_ID["s3"], [OFFERS_BY_ID["ceph"], OFFERS_BY_ID["osds"]], window.profile, window)
    yield InstallServiceDialog(PROFILE, BackgroundReader(), window, service="keepalived")
    yield RebuildDialog(RebuildRequest("node3", ""), PROFILE, BackgroundReader(), window)
    yield MaintenanceDialog("node2", lambda _done, _failed: None, PROFILE, window)
    yield GrafanaSetupDialog(grafana_facts(), GrafanaFrontend(), window)
    yield PushDashboardsDialog(PROFILE, window)
    yield restore_browser(opener.jobs, parent=window)
    yield recovery_dialog(opener.jobs, parent=window)
    yield rollback_dialog(opener.jobs, parent=window)
    yield ShortcutsDialog(window)
    yield from _backup_dialogs(window)
    yield from _prompt_dialogs(window)
    changed = _changed_key_error(folder)
    unknown = [_unknown_key_error(n) for n in range(1, 6)]
    yield HostKeyDialog(unknown[:1], PROFILE, window)
    yield HostKeyDialog(unknown, PROFILE, window)
    yield HostKeyChangedDialog(changed, PROFILE, window)
    yield from connect_dialogs(window, opener.jobs, changed)
    errors = (changed, unknown[3], Unreachable("node1"))
    yield connection_test.ConnectionTestDialog(PROFILE, partial(_report_failures, errors), opener.jobs, window)
    yield from _plan_dialogs(window)
    yield ErrorDialog(Unreachable("node1"), window)
    yield PrepareDiskDialog(survey_of(disk_output("sdb")), "/dev/sdb", PROFILE, window)
    yield GrowThinPoolDialog(thin_pools.SPACE, thin_pools.SURVEY, PROFILE, window)
    yield ErrorDialog(ZeroDivisionError("web"), window)
    yield confirm_profile_removal(StoredProfile(folder / "web-1.toml", PROFILE), bool, window)
    yield confirm_close([("node1", ["vim"]), ("node2", None)], bool, PROFILE, window)
    yield confirm_paste("ls -l /\n" * 9, 9, bool, PROFILE, window)
    yield JoinDialog(
        node="node5", inspect=_fake_inspection, plan_factory=Mock(), jobs=opener.jobs, profile=PROFILE, parent=window
    )
    yield HeartbeatDialog(
        node="node5", inspect=_fake_inspection, plan_factory=Mock(), jobs=opener.jobs, profile=PROFILE, parent=window
    )
    adding = AddNodeDialog(PROFILE, lambda _node, job, report: _fake_inspection(job, report), opener.jobs, window)
    adding.form.host.setText("10.20.0.40")
    adding.form.name.setText("node40")
    adding.start()
    yield adding
    yield node_addition.checked_dialog(window)
    yield AdminLoginDialog(Mock(profile=PROFILE), window, bool)
    texts = ("a\nb\nc\n", "a\nB\nc\n", "a\nb2\nc\n")
    yield MergeDialog(EditConflict(Mock(key=b"/web"), Mock(), merge(*texts), texts), PROFILE, window)
    yield ChangeAddressDialog("node1", PROFILE, BackgroundReader(), window)
    yield RenameNodeDialog("node1", PROFILE, BackgroundReader(), window)
    yield CopyKeysDialog(PROFILE, BackgroundReader(), window)
    yield RegisterInEtcdDialog(service_scenes.etcd_services(), PROFILE, window)
    following = service_scenes.balancer_state()
    yield FollowServiceDialog(
        following,
        replace(service_scenes.PROFILE, name=PROFILE.name),
        window,
        suggestion=service_scenes.FOLLOWER.settings,
    )
    yield BenchmarkDialog(pools.volume(), pools.state(), BenchmarkSettings(), PROFILE, window)
    for scan_dialog in (VerifyDialog, VerifyScheduleDialog):
        yield scan_dialog(pools.volume(), Mock(side_effect=InvalidInput("web", hint="web")), PROFILE, window)
    yield RepairSourceDialog(replica_states.DIFFERENCES[0], Mock(), PROFILE, window)
    yield ConfigDriftDialog(balancer_scenes.drifted(), PROFILE, window)
    yield HaproxyConfigDialog(balancer_scenes.busy(), PROFILE, window, BackgroundReader())
    standard = {word: value for word, (_option, value) in QUOTA_SETTINGS.items()}
    yield QuotaSettingDialog("web", standard, Mock(side_effect=InvalidInput("web", hint="web")), PROFILE, window)
    yield ResolveSplitBrainDialog(
        DialogContext(drbd_states.recorded("split-brain"), PROFILE, window, BackgroundReader()), "r0"
    )
    yield from setup_wizards(window, opener.jobs)
    yield from docker_dialogs(window, opener.jobs)
    yield smb_setup_dialog(window)
    yield from nfs_dialogs(window)
    yield from drbd_operation_dialogs(window)
    yield from ceph_dialogs(window)
    add_space = AddSpaceDialog(PROFILE, BackgroundReader(), window)
    add_space.show_facts(space_facts())
    add_space.add_all()
    yield add_space
    yield replace_disk_dialog(window)
    yield from consul_dialogs(window)
    yield from k3s_dialogs(window)
    yield from share_dialogs(window)
    yield from share_permission_dialogs(window)
    yield from share_import_dialogs(window)
    yield from monitoring_dialogs(window, opener.jobs)
    assert opener.workspace is not None
    yield DetailChartDialog(opener.workspace.nodes_page.visible_charts().charts["cpu"], "node1", window)


def docker_dialogs(window: QWidget, jobs: JobRunner) -> Iterator[QDialog]:
    """Yield the Docker dialogs, for a fully populated swarm and for a cluster without one."""
    state = docker_states.busy()
    lost = (_("Nothing is interrupted and nothing is lost"),)
    manager = Mock(
        read_gluster_mount_points=lambda _job: {"/data": ("node1",)},
        read_container_spec=lambda *_: (state.services[0].spec, lost),
    )
    here = DialogContext(state, docker_states.PROFILE, window, BackgroundReader(jobs, lambda: manager))
    yield service.ServiceDialog(here, "shop_web")
    yield service.ConvertContainerDialog(here, "node1", "registry")
    deploy = stack.StackDialog(here, "shop")
    deploy.text.setPlainText("services:\n  web:\n    image: nginx:${TAG}\n    ports: ['127.0.0.1:80:80']\n")
    yield deploy
    yield forms.CreateSwarmDialog(here._replace(state=docker_states.no_swarm()))
    outside = replace(state.engines[3], local_node_state="inactive")
    yield forms.JoinSwarmDialog(here._replace(state=replace(state, engines=(*state.engines[:3], outside))))
    yield access.RegistryLoginDialog(here)
    yield access.UnlockManagersDialog(here._replace(state=mostly_locked()))
    yield forms.NodeLabelsDialog(here, "node1")
    yield forms.ScaleServiceDialog(here, "shop_web")
    for kind in ("network", "secret", "config"):
        yield forms.CreateObjectDialog(here, kind)


def monitoring_dialogs(window: QWidget, jobs: JobRunner) -> Iterator[QDialog]:
    """Yield the monitoring dialogs for a cluster with Prometheus on all nodes."""
    here = DialogContext(
        monitoring_states.healthy_monitoring(),
        PROFILE,
        window,
        BackgroundReader(jobs, lambda: Mock(preview_rule=lambda *_: RulePreview((), 1.0))),
    )
    yield PrometheusSetupDialog(here)
    yield RuleDialog(here, "cpu")
    yield RuleDialog(here, query="up")
    yield SilenceDialog(here, "mara", nodes="node1")
    yield ReceiversDialog(here)
    yield NamedReceiverDialog(here)
    yield HeartbeatUrlDialog(here)
    yield report_dialog(here.parent)


def _prompt_dialogs(window: QWidget) -> Iterator[QDialog]:
    no_memory = _("This system has no keyring. Passwords are kept only until the application exits.")
    asked = _("sudo password for {user} on {host}").format(user="root", host="10.20.0.11")
    for kind in PromptKind:
        yield CredentialDialog(
            LoginPrompt(
                kind=kind,
                text=asked,
                subject="root@10.20.0.11",
                is_retry=True,
                can_remember=False,
                cannot_remember_reason=no_memory,
            ),
            PROFILE,
            True,
            window,
        )


def _backup_dialogs(window: QWidget) -> Iterator[QDialog]:
    context = DialogContext(
        backup_jobs.state(replace(backup_jobs.JOB, name="web")), PROFILE, window, BackgroundReader()
    )
    yield BackupJobDialog(context, name="web", stored=backup_jobs.credentials())
    yield AttachRepositoryDialog(context)
    preview = RetentionPreviewDialog(context, "web", backup_jobs.JOB.retention)
    preview.show_preview(backup_jobs.PREVIEW)
    yield preview


def _changed_key_error(folder: Path) -> HostKeyChanged:
    file = folder / "known_hosts1"
    file.write_text("10.20.0.13 ssh-ed25519 b2xk\n", encoding="utf-8")
    try:
        HostKeys([file], folder / "own1").check("node3", "10.20.0.13", 22, "ssh-ed25519", b"new")
    except HostKeyChanged as error:
        return error
    raise AssertionError("the key is another one")


def _fake_inspection(_job: Job, report: FindingsCallback) -> JoinReport:
    found = verdict(inspection())
    for check in JoinCheck:
        report(check, tuple(finding for finding in found.findings if finding.check is check))
    return found


def _unknown_key_error(n: int) -> HostKeyUnknown:
    return HostKeyUnknown(f"node{n}", f"10.20.0.1{n}", "ssh-ed25519", FINGERPRINT.format(n), "AAAA")


def _report_failures(
    errors: tuple[NodeError, ...], _profile: Profile, _job: Job, report: connection_test.ResultCallback
) -> None:
    for error in errors:
        report(connection_test._failure_result(error.node, error))


def _plan_dialogs(window: QWidget) -> Iterator[PlanDialog]:
    """Yield a plan dialog for each risk level, with every kind of consequence and lock state."""
    read_only = replace(PROFILE, read_only=True)
    taken = LockStatus(LockState.HELD_BY_OTHER, HOLDER)
    missing = LockStatus(LockState.UNAVAILABLE, unavailable_reason="web")
    for risk, profile, lock in zip(Risk, (PROFILE, read_only, PROFILE), (missing, taken, taken), strict=True):
        step = Step(
            title="web",
            node="node1",
            command=Command(("gluster", "volume", "info")),
            driver="gluster",
            risk=risk,
            undo_text="web",
            auto_confirmed_prompts=("web",),
        )
        meaning = tuple(Consequence(severity, _("Nothing is interrupted and nothing is lost")) for severity in Severity)
        plan = Plan(
            "web",
            PROFILE.name,
            (step, step),
            meaning,
            undo_text="web",
            confirmation_name="web",
            estimated_seconds=90,
            author="web",
        )
        dialog = PlanDialog(plan, profile, lambda _path, _text: None, window, changes_since_confirmed=("web",))
        dialog.set_lock_status(lock)
        yield dialog
