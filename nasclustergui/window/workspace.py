"""One open cluster in the window: its controller, pages and jobs dock, and the connections between them."""

from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial

from PySide6.QtCore import QObject, Qt, Signal
from PySide6.QtWidgets import QDialog

from nasclustergui.cluster.add_service.flow import AddServiceFlow
from nasclustergui.cluster.add_service.guide import SetupGuideFlow
from nasclustergui.cluster.add_service.share_flow import ShareVolumeFlow
from nasclustergui.cluster.alerts.actions import SHOW_ALERTS_ACTION
from nasclustergui.cluster.alerts.history import EventHistory
from nasclustergui.cluster.alerts.log_links import resolve_logs_command
from nasclustergui.cluster.alerts.page import create_alerts_page, nodes_badge
from nasclustergui.cluster.alerts.timeline_page import TimelinePage
from nasclustergui.cluster.audit.page import AuditPage
from nasclustergui.cluster.backup.flow import BackupFlow
from nasclustergui.cluster.credentials.flow import CredentialsFlow
from nasclustergui.cluster.discovery.flow import DiscoveryFlow
from nasclustergui.cluster.drift.page import DriftPage
from nasclustergui.cluster.drift.view import DriftSection
from nasclustergui.cluster.file_server.access.page import AccessPage
from nasclustergui.cluster.file_server.protection.page import ProtectionPage
from nasclustergui.cluster.file_server.restore.flow import FileRestoreFlow
from nasclustergui.cluster.file_server.shares.page import add_share_summaries
from nasclustergui.cluster.grafana.flow import GrafanaFlow
from nasclustergui.cluster.incident.flow import IncidentFlow
from nasclustergui.cluster.membership.flow import NodeFlow
from nasclustergui.cluster.nodes.machine.monitor import MachineMonitor
from nasclustergui.cluster.nodes.page import NodesPage
from nasclustergui.cluster.objects import build_object_graph
from nasclustergui.cluster.overview.page import OverviewPage
from nasclustergui.cluster.packages.flow import InstallPackagesFlow
from nasclustergui.cluster.power.flow import PowerFlow
from nasclustergui.cluster.probes.availability_log import AvailabilityLog
from nasclustergui.cluster.probes.health import PROBLEM_KEY_PREFIX
from nasclustergui.cluster.probes.page import ProbesPage
from nasclustergui.cluster.rebuild.flow import RebuildFlow
from nasclustergui.cluster.s3_setup.flow import S3SetupFlow
from nasclustergui.cluster.services.flow import FollowServiceFlow
from nasclustergui.cluster.services.page import ServiceDiscoveryPage
from nasclustergui.cluster.side_effects.watch import SideEffectWatch
from nasclustergui.cluster.storage.add_space.flow import AddSpaceFlow
from nasclustergui.cluster.storage.page import StoragePage
from nasclustergui.cluster.storage.replace_disk.flow import ReplaceDiskFlow
from nasclustergui.cluster.store_switch.flow import CopyKeysFlow
from nasclustergui.core.actions import live_cluster_text
from nasclustergui.core.clock import wall_time
from nasclustergui.core.cluster_lock import LockState
from nasclustergui.core.events import Event
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.objects import parse_open_row_action_id
from nasclustergui.core.plan import Plan
from nasclustergui.core.plan_changes import PlanChanged
from nasclustergui.core.profile import NodeService
from nasclustergui.core.store_kind import cluster_store_kind
from nasclustergui.core.units import exact_time, format_percent
from nasclustergui.local.files import write_private
from nasclustergui.registry import page_modules, subsystems
from nasclustergui.session.desired.scope import with_closing_notice
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.dialogs.submission import SubmittedForm, claim_form
from nasclustergui.ui.jobs.dock import JobsDock
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.flow import Flow
from nasclustergui.ui.pages.object_links import ObjectLinks
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.row_opener import RowOpener
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.ui.status_feed import StatusFeed
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.window.controller import REFRESH_INTERVAL_MS, ClusterController
from nasclustergui.window.desktop_notifications import DesktopNotifier
from nasclustergui.window.install_node import InstallNodeFlow
from nasclustergui.window.kept_forms import KeptForms
from nasclustergui.window.live_actions import needs_live_cluster
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.plan_refresher import PlanRefresher
from nasclustergui.window.plan_toasts import PlanToasts
from nasclustergui.window.polling_status import ClusterLockWatcher, PollingRate
from nasclustergui.window.probe_updater import ProbeUpdater
from nasclustergui.window.summaries import connection_summary, profile_summary, staleness_notes


class Workspace(QObject):
    """Adds a cluster's pages to the window and keeps them up to date until `close`.

    Attributes:
        opened_profile: The profile for which the pages were created. Plans may change the session's.
        services: The subsystems' pages, by subsystem id.
        further_pages: The other pages of the subsystems that have several, by subsystem id.
        flows: The handlers of actions that belong to no page.
        plan_dialog: The open plan dialog, or None.
        plan_refresher: Refreshes a plan before it is shown.
        lock_watcher: Tracks the cluster lock.

    Signals:
        reconnect_requested: Carries a node ("" for all) for which rejected logins should be prompted again.
    """

    reconnect_requested = Signal(str)

    def __init__(
        self, window: MainWindow, session: Session, jobs: JobRunner, interval_ms: int = REFRESH_INTERVAL_MS
    ) -> None:
        super().__init__(window)
        self.main_window = window
        self.session = session
        self.opened_profile = session.profile
        self.jobs = jobs
        self.controller = ClusterController(session, jobs, self, interval_ms)
        self.polling = PollingRate(window, tuple(self.controller.pollers.values()), self)
        self.lock_watcher = ClusterLockWatcher(
            session.cluster_lock, window.status_bar, self, session.profile.is_recording
        )
        self.overview = OverviewPage(jobs, self.controller.series_store, session)
        self.nodes_page = NodesPage(self.controller.series_store)
        self.machine_monitor = MachineMonitor(session.nodes_manager.inspector, jobs, self)
        self.nodes_page.use_session(session, jobs, self.machine_monitor)
        self.drift = DriftSection(session, jobs)
        self.service_discovery = ServiceDiscoveryPage(session, jobs)
        self.alerts = create_alerts_page(session, jobs)
        self.probes_page = ProbesPage(session, jobs)
        self.protection_page = ProtectionPage(session, jobs)
        self.storage_page = StoragePage(session.profile, self.machine_monitor.poll_all)
        self.access_page = AccessPage(session, jobs)
        self.timeline = TimelinePage()
        self.availability_log = AvailabilityLog(session.profile.name, jobs, self)
        self.audit = AuditPage(session.audit.path, session.profile.name, jobs)
        self.event_history = EventHistory(session, session.audit.path, jobs, self)
        self.notifier = DesktopNotifier(window, session.profile.name)
        self.plan_dialog: PlanDialog | None = None
        self.plan_refresher = PlanRefresher(session.replan, jobs, window)
        self.plan_refresher.plan_ready.connect(self._show_proposed_plan)
        self.plan_refresher.abandoned.connect(self._return_to_waiting_form)
        self._waiting_form: SubmittedForm | None = None  # The form of the plan that is being refreshed
        self._kept_forms = KeptForms()
        self.dock = JobsDock(jobs, has_form=self._kept_forms.can_reopen)
        self.dock.form_requested.connect(self._kept_forms.reopen)
        self._plan_toasts = PlanToasts(
            window,
            self._kept_forms,
            propose=self.propose,
            run_action=self.run_action,
            show_jobs=self.dock.show_on_request,
        )
        self.object_links = ObjectLinks(window, jobs)
        self.status_feed = StatusFeed(window)
        self._row_opener = RowOpener(self)
        window.set_cluster(session.profile, profile_summary(session.profile))
        # a subsystem's page module may define `make`, which creates its page, and `FLOW`, its class for `flows`
        subsystem_views = {subsystem.id: view for subsystem, view in page_modules(session.profile)}
        self.services: dict[str, ServicePage] = {
            name: view.make(session, jobs) for name, view in subsystem_views.items() if hasattr(view, "make")
        }
        self.further_pages: dict[str, list[ServicePage]] = {
            name: view.make_further_pages(session, jobs)
            for name, view in subsystem_views.items()
            if hasattr(view, "make_further_pages")
        }
        self.share_summaries = add_share_summaries(self.services.get("share"), session, jobs)
        subsystem_flows = (
            view.FLOW(session, jobs, window) for view in subsystem_views.values() if hasattr(view, "FLOW")
        )
        self.discovery_flow = DiscoveryFlow(session, jobs, window)
        self.backup_flow = BackupFlow(session, jobs, window)
        self.backup_flow.reminder_changed.connect(self.overview.show_backup_reminder)
        self.share_flow = ShareVolumeFlow(session, jobs, window)
        self.setup_guide = SetupGuideFlow(self.controller.state, window)
        node_flow = NodeFlow(session, jobs, window)
        self.install_flow = InstallNodeFlow(session, jobs, window, join_flow=node_flow)
        own_flows = (
            self.setup_guide,
            self.install_flow,
            node_flow,
            RebuildFlow(session, jobs, window),
            FileRestoreFlow(session, jobs, window),
            IncidentFlow(session, jobs, window),
            PowerFlow(session, jobs, window),
            CredentialsFlow(session, jobs, window),
            GrafanaFlow(session, jobs, window),
            S3SetupFlow(session, jobs, window),
            AddSpaceFlow(session, jobs, window),
            ReplaceDiskFlow(session, jobs, window, self.run_action),
            CopyKeysFlow(session, jobs, window),
            FollowServiceFlow(session, window),
            AddServiceFlow(session, jobs, window),
            InstallPackagesFlow(session, jobs, window),
            self.share_flow,
            self.discovery_flow,
            self.backup_flow,
        )
        self.flows: tuple[Flow, ...] = (*own_flows, *subsystem_flows)
        self._add_pages()
        self._unused_services = set(self.services)
        self._update_unused_services(self.controller.state)
        self.dock.setVisible(False)
        window.set_dock(self.dock)
        window.focus_regions.order = (window.sidebar, window.headers, window.stack, self.dock)
        self._connect()
        window.show_page("overview")

    def _subsystem_pages(self) -> Iterator[tuple[str, ServicePage]]:
        """Yield each page that belongs to a subsystem, after the subsystem's id."""
        yield from self.services.items()
        yield from ((name, page) for name, pages in self.further_pages.items() for page in pages)

    def _add_pages(self) -> None:
        """Add the pages to the window, in the order of the sidebar."""
        pages = (
            self.overview,
            self.nodes_page,
            self.alerts,
            self.probes_page,
            self.protection_page,
            self.storage_page,
            self.access_page,
            self.timeline,
            self.audit,
            DriftPage(self.drift),
            *([self.service_discovery] if self.session.profile.etcd.endpoints else []),
            *(page for _name, page in self._subsystem_pages()),
        )
        pages_by_id = {page.page_id: page for page in pages}
        for page_id in self.main_window.page_entries:
            if page_id in pages_by_id:
                page = pages_by_id[page_id]
                page.plan_proposed.connect(self.propose)
                page.command_requested.connect(self.run_action)
                page.toast_requested.connect(self.main_window.toasts.show)
                self.main_window.add_page(page)

    def _connect(self) -> None:
        window = self.main_window
        controller = self.controller
        controller.changed.connect(self.refresh)
        controller.node_samples_changed.connect(self._show_nodes)
        controller.ticked.connect(self._on_tick)
        self.event_history.changed.connect(self._show_timeline)
        self.availability_log.changed.connect(self._show_availability)
        controller.event_log.on_added = self.event_history.writer.add
        controller.plan_ended.connect(self._on_plan_ended)
        window.page_changed.connect(self._on_page_changed)
        self.notifier.opened.connect(self._on_notification_clicked)
        window.action_requested.connect(self.run_action)
        self.object_links.open_requested.connect(self.run_action)
        self._row_opener.not_found.connect(self._report_missing)
        window.jobs_requested.connect(self.toggle_jobs)
        window.refresh_requested.connect(self.read_now)
        self.nodes_page.reconnect_requested.connect(self._reconnect)
        self.dock.hide_button.clicked.connect(self.toggle_jobs)
        self.machine_monitor.changed.connect(lambda: controller.merge_machine_readings(self.machine_monitor.readings()))
        self.lock_watcher.changed.connect(self._on_lock)
        self._on_lock()
        for flow in self.flows:
            flow.plan_ready.connect(self.propose)
            flow.toast_requested.connect(window.toasts.show)
            flow.follow_up_suggested.connect(self._plan_toasts.suggest)
            flow.leftovers_changed.connect(controller.set_leftovers)
            controller.plan_ended.connect(flow.on_plan_ended)
        window.status_bar.lock_clicked.connect(self._show_lock)
        for signal in (self.jobs.added, self.jobs.changed, self.jobs.finished):
            signal.connect(self._show_running_jobs)

    def start(self) -> None:
        self.event_history.start()
        if self.session.playback is None:
            self.availability_log.start()
            ProbeUpdater(self.controller)
            self.session.executor.observe_plan = SideEffectWatch(self.session, lambda: self.controller.state).observe
        self.controller.start()
        self.controller.watch_discovery(self.session.discovery_reader)
        self.controller.watch_probes()
        self.refresh()

    def has_new_services(self) -> bool:
        """Return whether the profile has new HAProxy nodes, a new service or another store, and must be reopened."""
        before = self.opened_profile
        after = self.session.profile
        if cluster_store_kind(before) is not cluster_store_kind(after):
            return True
        if any(after.service(service).nodes and not before.service(service).nodes for service in NodeService):
            return True
        return before.balancers != after.balancers or bool(after.etcd.endpoints and not before.etcd.endpoints)

    def on_playback_seek(self) -> None:
        """Refresh all pages after the playback position has changed."""
        self.controller.on_playback_seek()
        self.machine_monitor.reset()
        for page in self.main_window.pages.values():
            page.on_playback_seek()

    def close(self) -> None:
        self._kept_forms.close_all()
        for flow in self.flows:
            flow.close()
        self.controller.stop()
        self.lock_watcher.close()
        self.object_links.setParent(self)  # The window's next cluster has its own.
        self.status_feed.setParent(self)
        self.machine_monitor.close()
        self.main_window.action_requested.disconnect(self.run_action)
        self.main_window.status_bar.lock_clicked.disconnect(self._show_lock)
        self.plan_refresher.stop()
        for page in self.main_window.pages.values():
            page.shut_down()
        self.event_history.stop()
        self.availability_log.stop()
        self.notifier.close()
        if self.plan_dialog is not None:
            self.plan_dialog.reject()

    def request_close(self, on_confirmed: Callable[[], object]) -> bool:
        """Return False if closing would lose something.

        The user is then asked, and `on_confirmed` is called on confirmation.
        """
        return all(flow.request_close(on_confirmed) for flow in self.flows)

    def refresh(self) -> None:
        """Show the current state on all pages."""
        controller = self.controller
        state = self.controller.state
        self.object_links.set_source(partial(build_object_graph, state, controller.verdict.object_statuses))
        self.overview.set_state(state, controller.verdict)
        self._show_nodes()
        self.machine_monitor.set_state(state)
        self.drift.set_state(state)
        self.service_discovery.set_state(state)
        for flow in self.flows:
            flow.set_state(state)
        self.alerts.set_verdict(controller.verdict)
        self.alerts.set_state(state)
        self.probes_page.set_state(state, controller.verdict.object_statuses)
        self.protection_page.set_cluster_state(state, controller.problems)
        self.storage_page.set_cluster_state(state, controller.problems)
        self.access_page.set_cluster_state(state)
        if self.share_summaries is not None:
            self.share_summaries.set_state(state)
        self.availability_log.add(state.probes)
        if self.session.playback is None:
            self.notifier.update(controller.verdict.alerts)
        self.nodes_page.badge_changed.emit(*nodes_badge(state, controller.problems))
        self._show_timeline()
        for name, page in self._subsystem_pages():
            page.set_disks(controller.disks)
            if name in state.states_by_subsystem or name in state.read_errors:
                page.set_state(state.states_by_subsystem.get(name), state.read_errors.get(name))
            prefixes = (f"{name}/", f"{PROBLEM_KEY_PREFIX}{name}/")
            page.set_problems([problem for problem in controller.problems if problem.key.startswith(prefixes)])
        self.status_feed.publish(controller.verdict.object_statuses)
        self.lock_watcher.refresh()
        self._update_unused_services(state)
        self._show_freshness(state)
        self.main_window.sidebar.set_connection(*connection_summary(state))

    def _update_unused_services(self, state: ClusterState) -> None:
        """Hide the services that were never found on a node. One that cannot be read may well be there."""
        self._unused_services -= {
            subsystem.id for subsystem in subsystems() if subsystem.is_in_use(state.state_of(subsystem))
        }
        hidden = (
            name for name in self._unused_services if name in state.states_by_subsystem or name not in state.read_errors
        )
        self.main_window.set_unused_pages([self.services[name].page_id for name in hidden])

    def _show_nodes(self) -> None:
        """Pass the nodes' state to the Nodes page and the subsystems' pages."""
        state = self.controller.state
        events = self._events()
        self.nodes_page.set_state(state)
        for _name, page in self._subsystem_pages():
            page.set_cluster(state.nodes, self.controller.series_store, events)

    def _events(self) -> tuple[Event, ...]:
        """Return the whole timeline, newest first."""
        return self.event_history.with_live_events(self.controller.events)

    def _on_notification_clicked(self) -> None:
        self.run_action(SHOW_ALERTS_ACTION)
        self.main_window.setWindowState(self.main_window.windowState() & ~Qt.WindowState.WindowMinimized)
        self.main_window.activateWindow()

    def _show_timeline(self) -> None:
        events = self._events()
        self.timeline.set_events(events, self.event_history.unwatched_periods, self.session.profile)
        self.timeline.set_subtitle(self.event_history.coverage_text)
        self.overview.set_events(self.event_history.recent_incidents)

    def _show_availability(self) -> None:
        self.timeline.availability.show_histories(self.availability_log.histories, self.availability_log.error)

    def _on_tick(self) -> None:
        self.overview.refresh_charts()
        self.nodes_page.refresh_charts()
        self._show_freshness(self.controller.state)

    def _show_freshness(self, state: ClusterState) -> None:
        """Update the status bar, which says "live" only if all nodes and subsystems were read in time.

        It shows the age of the first subsystem in the sidebar, and names those that are older.
        """
        status = self.main_window.status_bar
        first = next(iter(self.controller.pollers))
        if self.session.playback is not None:
            status.set_freshness(
                DisplayState.INFO, _("Recording"), _("as of {time}").format(time=exact_time(wall_time()))
            )
            return
        read_at = state.read_at.get(first)
        error = state.read_errors.get(first)
        if read_at is None and error is None:
            offline = [node.name for node in state.nodes.nodes if not node.online]
            awaited = (
                subsystem.awaited_data_text(None) for subsystem in state.never_read_subsystems if subsystem.id == first
            )
            waiting = ", ".join(offline or awaited)
            status.set_freshness(DisplayState.BUSY, _("Connecting"), _("waiting for {names}").format(names=waiting))
        elif read_at is None or error is not None or self.polling.is_stale(read_at):
            status.set_stale(read_at, str(error or ""))
        elif notes := staleness_notes(state):
            status.set_freshness(DisplayState.STALE, _("Partly stale"), " · ".join(notes))
        else:
            status.set_live(read_at, self.polling.interval_seconds)

    def _show_running_jobs(self, _job: Job | None = None) -> None:
        running = self.jobs.running()
        shown = [
            f"{job.title} {format_percent(100 * job.progress)}" if job.progress is not None else job.title
            for job in running[:3]
        ]
        text = ngettext("{n} job: {jobs}", "{n} jobs: {jobs}", len(running))
        self.main_window.status_bar.set_jobs(text.format(n=len(running), jobs=", ".join(shown)) if running else "")

    def _on_page_changed(self, name: str) -> None:
        if name == "timeline":
            self.event_history.read()

    def run_action(self, action: str) -> bool:
        """Run a page's or problem's command, such as "page:alerts" or "SERVICE.heal:data".

        Return False if unhandled.
        """
        if place_and_key := parse_open_row_action_id(action):
            return self._open_row(*place_and_key)
        action = resolve_logs_command(action, self.controller.state)
        action_id, _colon, subject = action.partition(":")
        if action_id == "page":
            self.main_window.show_page(subject)
            self.main_window.close_row_pages()
        elif action_id.endswith(".read"):
            self.read_now()
        elif self.session.playback is not None and needs_live_cluster(action):
            self.main_window.toasts.show(DisplayState.INFO, live_cluster_text())
        elif action_id == "operation.break":
            self.break_lock()
        elif not any(flow.run_action(action) for flow in self.flows):
            page = next((page for page in self.main_window.pages.values() if page.run_action(action)), None)
            if page is None:
                self._report_missing(subject or action_id)
                return False
            self.main_window.show_page(page.page_id)
        return True

    def _open_row(self, place: str, row_key: str) -> bool:
        """Show a table, and open the detail page of one of its rows."""
        if not self.run_action(place) or (page := self.main_window.current_page()) is None:
            return False
        self.main_window.close_row_pages()
        page.show_table_of(row_key)
        self._row_opener.open(page, row_key)
        return True

    def _report_missing(self, name: str) -> None:
        self.main_window.toasts.show(DisplayState.INFO, _("{name} no longer exists.").format(name=name))

    def _reconnect(self, node: str) -> None:
        self.reconnect_requested.emit(node)
        self.session.nodes.retry_now(node)

    def read_now(self) -> None:
        self.reconnect_requested.emit("")
        self.controller.read_now()
        self.drift.schedule_refresh()
        self.nodes_page.check_again()
        for page in self.main_window.pages.values():
            page.refresh_now()

    def propose(self, plan: Plan, form: SubmittedForm | None = None) -> None:
        """Show a plan, rebuilding it first if it was made from readings that may be outdated.

        `form` is that of an earlier attempt to run it.
        """
        if superseded := self._take_waiting_form():
            superseded.close()
        self._waiting_form = form or claim_form(plan)
        is_current = plan.rebuild_recipe is None or plan.rebuild_recipe.inputs_just_read
        if is_current and not plan.listening_services:
            self.plan_refresher.stop()
            self._show_proposed_plan(plan)
        else:
            self.plan_refresher.refresh(plan)

    def _take_waiting_form(self) -> SubmittedForm | None:
        form = self._waiting_form
        self._waiting_form = None
        return form

    def _show_proposed_plan(self, plan: Plan) -> None:
        self.show_plan(plan, form=self._take_waiting_form())

    def _return_to_waiting_form(self) -> None:
        if form := self._take_waiting_form():
            form.reopen()

    def show_plan(self, plan: Plan, changes: tuple[str, ...] = (), form: SubmittedForm | None = None) -> PlanDialog:
        """Show exactly this plan for confirmation.

        `changes` lists the differences from the one confirmed earlier, and `form` is where Back leads.
        """
        author = self.session.user
        profile = self.session.profile
        extra_consequences = filter(
            None,
            (
                subsystem.plan_consequence(subsystem_state, plan)
                for subsystem, subsystem_state in self.controller.state.subsystem_states
            ),
        )
        plan = replace(plan, consequences=(*extra_consequences, *plan.consequences))
        states = self.controller.state.subsystem_states
        plan = with_closing_notice(plan, runs_probes=any(each.watches_endpoints(state) for each, state in states))
        dialog = PlanDialog(
            plan=plan.with_author(author),
            profile=profile,
            write_file=write_private,
            parent=self.main_window,
            changes_since_confirmed=changes,
            can_go_back=form is not None,
        )
        self.plan_dialog = dialog
        dialog.set_lock_status(self.lock_watcher.lock_status)
        dialog.break_lock_requested.connect(self.break_lock)
        dialog.finished.connect(lambda result: self._on_plan_dialog_closed(dialog, result, form))
        dialog.open()
        return dialog

    def _on_plan_dialog_closed(self, dialog: PlanDialog, result: int, form: SubmittedForm | None) -> None:
        self.plan_dialog = None
        dialog.deleteLater()
        if form is not None and dialog.went_back:
            form.reopen()
        elif result == QDialog.DialogCode.Accepted:
            runner = next(filter(None, (flow.plan_runner(dialog.plan) for flow in self.flows)), None)
            job = self.controller.run_plan(dialog.plan, dialog.typed_confirmation, dialog.waits_for_lock, runner)
            if form is not None:
                self._kept_forms.keep(job, form)
            self.dock.show_for(job)
        else:
            if form is not None:
                form.on_plan_discarded()
            for flow in self.flows:
                flow.on_plan_discarded(dialog.plan)

    def _on_lock(self) -> None:
        for _name, page in self._subsystem_pages():
            page.set_lock_status(self.lock_watcher.lock_status)
        if self.plan_dialog is not None:
            self.plan_dialog.set_lock_status(self.lock_watcher.lock_status)

    def _show_lock(self) -> None:
        self.run_action(self.session.cluster_lock.show_lock_action)

    def break_lock(self) -> None:
        """Close any open plan dialog, and propose a plan that breaks the cluster lock."""
        if self.lock_watcher.lock_status.state is not LockState.HELD_BY_OTHER:
            return
        if self.plan_dialog is not None:
            self.plan_dialog.reject()
        self.propose(self.session.cluster_lock.plan_break_lock(self.session.profile.name))

    def toggle_jobs(self) -> None:
        self.dock.toggle()

    def _on_plan_ended(self, job: Job, plan: Plan, error: Exception | None) -> None:
        self._kept_forms.on_plan_ended(job, error)
        for _name, page in self._subsystem_pages():
            page.reload_data()
        self.drift.schedule_refresh()
        self.nodes_page.check_again()
        self.audit.refresh_now()
        self.storage_page.refresh_now()
        self.overview.refresh_checklist()
        self.service_discovery.refresh_now()
        if isinstance(error, PlanChanged) and self.plan_dialog is None:
            self.show_plan(error.plan, error.changes, self._kept_forms.take(job))
        else:
            self._plan_toasts.show_outcome(job, plan, error)
