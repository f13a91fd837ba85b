"""A fourth node that is added to a cluster with a backup job, and the dialog for that."""

from dataclasses import replace

from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.membership.add.plans import plan_add_node
from nasclustergui.cluster.membership.add.workflow import AdditionProposal
from nasclustergui.cluster.setup.checks.model import SetupCheck, SetupFinding
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.machines.block_devices.model import DiskFinding, DiskFindingKind
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.backup.model import BackupState, JobNode
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.window.install_node_dialog import InstallNodeDialog
from tests.support import backup_jobs
from tests.support.setup_facts import BLANK_DISK, completed_facts

PROFILE = Profile("office", tuple(NodeProfile(f"nas{n}", f"10.0.0.{n}") for n in (1, 2, 3)))
NEW_NODE = NodeProfile("nas4", "10.0.0.4", role="worker")
JOB_ON_ALL_NODES = replace(backup_jobs.JOB, nodes=tuple(JobNode(f"node{n}", f"uuid{n}") for n in (1, 2, 3)))
SECOND_DISK = replace(BLANK_DISK, path="/dev/sdc", serial="S2")
USED_DISK = replace(
    BLANK_DISK, path="/dev/sdd", serial="S3", findings=(DiskFinding(DiskFindingKind.SIGNATURE, "ntfs"),)
)


def addition_plan(*, has_backup: bool = False) -> Plan:
    backups = backup_jobs.state(JOB_ON_ALL_NODES) if has_backup else BackupState()
    credentials = {status.name: backup_jobs.credentials() for status in backups.jobs}
    return plan_add_node(completed_facts(but="nas4"), "nas4", backups, credentials, LifecycleSteps())


def proposal() -> AdditionProposal:
    text = ngettext("{n} core, {memory} of memory", "{n} cores, {memory} of memory", 2).format(n=2, memory="4.0 GiB")
    advice = _("For production, give each machine 4 cores and 8 GB of memory.")
    finding = SetupFinding("nas4", SetupCheck.SIZING, Severity.WARN, text, advice)
    blank = (BLANK_DISK, SECOND_DISK)
    return AdditionProposal((finding,), (*blank, USED_DISK), blank, blank, addition_plan())


def checked_dialog(parent: QWidget | None = None) -> InstallNodeDialog:
    dialog = InstallNodeDialog(PROFILE, (), BackgroundReader(), parent)
    dialog.form.show_node(NEW_NODE)
    dialog.show_proposal(proposal())
    return dialog
