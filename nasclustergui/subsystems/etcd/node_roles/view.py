"""Opens the promote and demote dialogs from the Nodes page, and detects nodes with etcd leftovers.

"Leftovers" are an etcd service or etcd data that remain on a node that is not a member.
"""

from collections.abc import Mapping
from functools import partial

from PySide6.QtWidgets import QWidget

from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.etcd.node_roles.certificates import (
    CertificateChoice,
    default_certificate_choice,
    with_resolved_passphrase,
)
from nasclustergui.subsystems.etcd.node_roles.dialogs import DemoteDialog, OnDone, OnFailed, PromoteDialog
from nasclustergui.subsystems.etcd.node_roles.model import PromotionCandidate
from nasclustergui.subsystems.etcd.node_roles.plans import DemotionCandidate, plan_demote, plan_promote
from nasclustergui.subsystems.etcd.node_roles.read import (
    read_demotion_candidate,
    read_demotion_candidates,
    read_promotion_candidate,
    read_registered_role,
)
from nasclustergui.subsystems.etcd.store import EtcdHandle
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.flow import Flow

PROMOTE_ACTION = "roles.promote"
DEMOTE_ACTION = "roles.demote"


class NodeRolesFlow(Flow):
    """Handles the window's promote and demote actions, and keeps `nodes_with_leftovers` up to date."""

    def __init__(self, session: Session, jobs: JobRunner, window: QWidget) -> None:
        super().__init__(window)
        self._session = session
        self._window = window
        self._reader: BackgroundReader[EtcdHandle] = BackgroundReader(
            jobs, lambda: session.require_manager(ETCD).store()
        )
        self.nodes_with_leftovers: frozenset[str] = frozenset()
        self._inspected: frozenset[str] = frozenset()
        self._is_inspecting = False

    def run_action(self, action: str) -> bool:
        """Handle "roles.promote:NODE" and "roles.demote:NODE". Return False for other actions."""
        verb, _colon, node = action.partition(":")
        if verb == PROMOTE_ACTION:
            self.promote(node)
        elif verb == DEMOTE_ACTION:
            self.demote(node)
        return verb in (PROMOTE_ACTION, DEMOTE_ACTION)

    def promote(self, node: str) -> PromoteDialog:
        roles: dict[str, str] = {}
        default = default_certificate_choice(self._session.profile)

        def work(choice: CertificateChoice, store: EtcdHandle, job: Job) -> PromotionCandidate:
            if choice == default:
                choice = with_resolved_passphrase(choice, self._session.credentials)
            candidate = read_promotion_candidate(store, node, job, choice)
            roles[node] = read_registered_role(store, node, job)
            return candidate

        def inspect(choice: CertificateChoice, done: OnDone, failed: OnFailed) -> Job:
            return self._reader.read(dialog, partial(work, choice), done, failed)

        def plan(candidate: PromotionCandidate) -> Plan:
            return plan_promote(candidate, roles[node], self._session.profile)

        dialog = PromoteDialog(
            node=node, start_inspection=inspect, plan_factory=plan, profile=self._session.profile, parent=self._window
        )
        dialog.form.preselect(default)
        dialog.undo_requested.connect(lambda: self.demote(node))
        self._open_plan_dialog(dialog)
        return dialog

    def demote(self, node: str) -> DemoteDialog:
        """Open the dialog that demotes the node or cleans up its etcd leftovers."""

        def inspect(done: OnDone, failed: OnFailed) -> Job:
            return self._reader.read(dialog, lambda store, job: read_demotion_candidate(store, node, job), done, failed)

        def plan(candidate: DemotionCandidate) -> Plan:
            return plan_demote(candidate, self._session.profile)

        dialog = DemoteDialog(
            node=node, start_inspection=inspect, plan_factory=plan, profile=self._session.profile, parent=self._window
        )
        self._open_plan_dialog(dialog)
        return dialog

    def _open_plan_dialog(self, dialog: PromoteDialog | DemoteDialog) -> None:
        dialog.refused.connect(lambda error: show_error(dialog, error))
        super()._open_plan_dialog(dialog)

    # ---- etcd leftovers on nodes that are not members

    def set_state(self, state: ClusterState) -> None:
        """Inspect each non-member once whenever it comes online."""
        online = frozenset(node.name for node in state.nodes.nodes if node.online)
        self._inspected &= online
        if (etcd := state.fresh_state_of(ETCD)) is None or self._is_inspecting:
            return
        members = {member.node for member in etcd.members}
        self._set_leftovers(self.nodes_with_leftovers - members)
        if pending := online - members - self._inspected:
            self._is_inspecting = True
            self._inspected |= pending
            nodes = sorted(pending)
            self._reader.read(
                self,
                lambda store, job: read_demotion_candidates(store, nodes, job),
                self._on_inspected,
                self._on_inspection_failed,
            )

    def on_plan_ended(self, job: Job, plan: Plan, error: Exception | None) -> None:
        self._inspected = frozenset()

    def _on_inspected(self, candidates: Mapping[str, DemotionCandidate]) -> None:
        self._is_inspecting = False
        with_leftovers = {node for node, candidate in candidates.items() if candidate.has_leftover_etcd}
        self._set_leftovers((self.nodes_with_leftovers - candidates.keys()) | with_leftovers)

    def _on_inspection_failed(self, _error: NasError) -> None:
        """Ignore a failed background check. It is repeated when the nodes next come online."""
        self._is_inspecting = False

    def _set_leftovers(self, nodes: frozenset[str]) -> None:
        if nodes != self.nodes_with_leftovers:
            self.nodes_with_leftovers = nodes
            self.leftovers_changed.emit(ETCD.id, nodes)
