"""Handle the node menu's actions for joining, draining, maintenance and removal (Qt)."""

from collections.abc import Callable
from functools import partial
from typing import Any

from PySide6.QtWidgets import QDialog, QWidget

from nasclustergui.cluster.maintenance.dialog import MaintenanceDialog
from nasclustergui.cluster.maintenance.model import MaintenanceFacts, MaintenanceWork
from nasclustergui.cluster.maintenance.plans import plan_end_maintenance, plan_maintenance, plan_resume_maintenance
from nasclustergui.cluster.maintenance.read import read_maintenance_facts
from nasclustergui.cluster.membership.join import heartbeat_login, preflight
from nasclustergui.cluster.membership.join.dialogs.join_node import HeartbeatDialog, JoinDialog
from nasclustergui.cluster.membership.join.plans import plan_undo_join
from nasclustergui.cluster.membership.leave.dialogs import (
    DrainNodeDialog,
    ErrorCallback,
    RemoveNodeDialog,
    ResultCallback,
)
from nasclustergui.cluster.membership.leave.plans import plan_undrain
from nasclustergui.cluster.membership.leave.read import current_user, read_drain_facts, read_removal_facts
from nasclustergui.cluster.reboot.boot_readiness import plan_prepare_reboot
from nasclustergui.cluster.reboot.checks import check_reboot_live
from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job, JobState
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import NodeRole
from nasclustergui.session.session import Session
from nasclustergui.subsystem import LifecycleEvent
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.flow import Flow
from nasclustergui.ui.theme.states import DisplayState


class NodeFlow(Flow):
    """Opens the dialogs and plans of node actions for one open cluster. `dialog` is the open dialog, or None."""

    def __init__(self, session: Session, jobs: JobRunner, window: QWidget) -> None:
        super().__init__(window)
        self._session = session
        self._jobs = jobs
        self._window = window
        self._reader = BackgroundReader(jobs, lambda: session)
        self._joins: dict[str, str] = {}  # the joining node, by plan title
        self._actions: dict[str, Callable[[str], None]] = {
            "cluster.update": lambda _node: self._update_cluster(),
            "node.join": self._join,
            "node.heartbeat": self._heartbeat,
            "node.undo_join": self._undo_join,
            "node.change_address": self._change_address,
            "node.rename": self._rename,
            "node.drain": self._drain,
            "node.undrain": self._undrain,
            "node.remove": self._remove,
            "node.maintain": self._maintain,
            "node.upgrade": self._upgrade,
            "node.reboot": self._reboot,
            "node.prepare_reboot": self._prepare_reboot,
            "node.resume_maintenance": lambda node: self._propose_maintenance_plan(node, plan_resume_maintenance),
            "node.end_maintenance": lambda node: self._propose_maintenance_plan(node, plan_end_maintenance),
        }

    def run_action(self, action: str) -> bool:
        """Handle an action such as "node.join:NAME". Return False for any other action."""
        verb, _colon, node = action.partition(":")
        if verb not in self._actions:
            return False
        self._actions[verb](node)
        return True

    def _join(self, node: str) -> None:
        session = self._session
        inspect = partial(preflight.inspect_node, session, node)
        prepare = partial(heartbeat_login.check_login_and_plan_join, session)
        dialog = JoinDialog(
            node=node,
            inspect=inspect,
            plan_factory=prepare,
            jobs=self._jobs,
            profile=session.profile,
            parent=self._window,
        )
        dialog.plan_ready.connect(lambda plan: self._joins.update({plan.title: node}))
        self._open_plan_dialog(dialog)

    def on_plan_ended(self, job: Job, plan: Plan, error: Exception | None) -> None:
        """After a future manager has joined, offer to promote it to an etcd member."""
        if self._session.profile.consul.nodes and not self._session.profile.etcd.endpoints:
            return
        node = self._joins.get(plan.title, "")
        profile_node = self._session.profile.node(node)
        has_joined = error is None and job.state is not JobState.CANCELLED
        if has_joined and profile_node is not None and profile_node.role == NodeRole.MANAGER:
            text = _("{node} has joined as a worker. The next step is to promote it.").format(node=node)
            self.follow_up_suggested.emit(text, _("Promote…"), f"roles.promote:{node}")

    def _heartbeat(self, node: str) -> None:
        session = self._session
        inspect = partial(preflight.inspect_node, session, node)
        install = partial(heartbeat_login.check_login_and_plan_heartbeat, session)
        self._open_plan_dialog(
            HeartbeatDialog(
                node=node,
                inspect=inspect,
                plan_factory=install,
                jobs=self._jobs,
                profile=session.profile,
                parent=self._window,
            )
        )

    def _update_cluster(self) -> None:
        from nasclustergui.cluster.update.read import read_and_plan_update

        def on_refused(error: Exception) -> None:
            if isinstance(error, AlreadyInEffect):
                self.toast_requested.emit(DisplayState.OK, str(error))
            else:
                show_error(self._window, error)

        job = Job(_("Checking the nodes…"), unlisted=True)
        self.toast_requested.emit(DisplayState.BUSY, job.title)
        self._jobs.submit(self, job, partial(read_and_plan_update, self._session), self.plan_ready.emit, on_refused)

    def _change_address(self, node: str) -> None:
        from nasclustergui.cluster.addresses.dialogs import ChangeAddressDialog

        self._open_plan_dialog(ChangeAddressDialog(node, self._session.profile, self._reader, self._window))

    def _rename(self, node: str) -> None:
        from nasclustergui.cluster.addresses.dialogs import RenameNodeDialog

        self._open_plan_dialog(RenameNodeDialog(node, self._session.profile, self._reader, self._window))

    def _drain(self, node: str) -> None:
        inspect = partial(self._read_for_dialog, read_drain_facts, node)
        self._open_plan_dialog(
            DrainNodeDialog(
                node=node, user=current_user(), read_facts=inspect, profile=self._session.profile, parent=self._window
            )
        )

    def _remove(self, node: str) -> None:
        inspect = partial(self._read_for_dialog, read_removal_facts, node)
        self._open_plan_dialog(RemoveNodeDialog(node, inspect, self._session.profile, self._window))

    def _undo_join(self, node: str) -> None:
        def plan(job: Job) -> Plan:
            report = preflight.require_inspected(preflight.inspect_node(self._session, node, job))
            return plan_undo_join(report.facts, self._session.profile.name)

        self._propose_plan(node, plan)

    def _undrain(self, node: str) -> None:
        session = self._session
        self._propose_plan(
            node,
            lambda job: plan_undrain(
                read_drain_facts(session, node, job, LifecycleEvent.UNDRAIN), session.profile.name
            ),
        )

    def _maintain(self, node: str) -> None:
        inspect = partial(self._read_for_dialog, lambda session, _node, job: read_maintenance_facts(session, job), node)
        self._open_plan_dialog(MaintenanceDialog(node, inspect, self._session.profile, self._window))

    def _upgrade(self, node: str) -> None:
        self._maintain(node)
        self.dialog.upgrade_box.setChecked(True)
        self.dialog.reboot_box.setChecked(False)

    def _reboot(self, node: str) -> None:
        def plan(job: Job) -> Plan:
            return plan_maintenance(
                read_maintenance_facts(self._session, job, (node,)), (node,), MaintenanceWork(reboot=True)
            )

        self._propose_plan(node, plan)

    def _prepare_reboot(self, node: str) -> None:
        def plan(job: Job) -> Plan:
            session = self._session
            answer, _checks = check_reboot_live(session, session.read_all_with_details(job), (node,), job)
            return plan_prepare_reboot(answer, session.profile.name)

        self._propose_plan(node, plan)

    def _propose_maintenance_plan(self, node: str, build: Callable[[MaintenanceFacts], Plan]) -> None:
        self._propose_plan(node, lambda job: build(read_maintenance_facts(self._session, job)))

    def _propose_plan(self, node: str, build: Callable[[Job], Plan]) -> None:
        """Check the node in the background and show the plan, without a dialog."""
        self.toast_requested.emit(DisplayState.BUSY, _("Checking {node}…").format(node=node))
        job = Job(_("Check {node}").format(node=node), unlisted=True)
        self._jobs.submit(self, job, build, self.plan_ready.emit, lambda error: show_error(self._window, error))

    def _read_for_dialog(
        self, read: Callable[[Session, str, Job], Any], node: str, done: ResultCallback, failed: ErrorCallback
    ) -> None:
        """Read data for the open dialog, which may be closed before the result arrives."""
        if self.dialog is None:  # closed before the read started
            return
        job = self._reader.read(self.dialog, lambda session, job: read(session, node, job), done, failed)
        self.dialog.finished.connect(lambda _result: job.cancel())

    def close(self) -> None:
        if self.dialog is not None:
            self.dialog.done(QDialog.DialogCode.Rejected)
