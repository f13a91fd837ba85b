"""Open and close clusters and recordings in the main window. Imported after the first paint."""

import time
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from PySide6.QtCore import QObject, QTimer
from PySide6.QtWidgets import QApplication, QFileDialog

from nasclustergui.core import clock
from nasclustergui.core.cluster_health import ClusterHealth
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.settings import START_PAGE, LaunchOptions, Settings
from nasclustergui.local import profiles
from nasclustergui.local.secret_store import SecretStore, StoreOrPromptCredentials
from nasclustergui.recording import DEMO_RECORDING_NAME, RECORDING_SUFFIX
from nasclustergui.recording.retention import daily_recorder
from nasclustergui.session.session import Session
from nasclustergui.ui.charts import detail_chart
from nasclustergui.ui.charts.detail_chart import DetailChartDialog
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.dialogs.frame import ConfirmationDialog
from nasclustergui.ui.garbage import GarbageCollector
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.buttons import button
from nasclustergui.window.app_features import AppFeatures
from nasclustergui.window.credential_prompts import ClusterPrompts, CredentialPrompter
from nasclustergui.window.health_monitor import HealthMonitor
from nasclustergui.window.host_key_dialog import HostKeyPrompter
from nasclustergui.window.loading_page import loading_text, show_loading
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.menu_bar import MenuBar
from nasclustergui.window.other_windows import open_cluster_window, open_history_window
from nasclustergui.window.player import OpenRecording, RecordingPlayer, load_recording
from nasclustergui.window.search import SearchController
from nasclustergui.window.table_storage import FileTableStorage
from nasclustergui.window.welcome import WelcomePage
from nasclustergui.window.workspace import Workspace

if TYPE_CHECKING:
    from nasclustergui.ui.widgets.toast import Toast
    from nasclustergui.window.connect.dialog import NewCluster
    from nasclustergui.window.profile_dialog import ProfileDialog

SHUTDOWN_TIMEOUT = 2.0  # time allowed for pending writes when the window closes
GC_FREEZE_DELAY_MS = 4000  # after this delay, the objects loaded at startup are excluded from garbage collection


class _Continuation(NamedTuple):
    """What to do once the cluster of this name is open. It is dropped if another one is opened first."""

    cluster: str
    run: Callable[[Workspace], object]


class ClusterOpener(QObject):
    """Decides what the main window shows: a cluster, a recording or the start page.

    Attributes:
        jobs: Runs all background work of the window.
        workspace: The open cluster, or None.
        welcome: The start page, shown while no cluster is open.
        app_features: The settings and other features that are independent of a cluster.
        health_monitor: The health of the stored clusters, for their list.
        player: The player of the open recording, or None.
    """

    def __init__(self, window: MainWindow, launch: LaunchOptions, settings: Settings) -> None:
        super().__init__(window)
        self.main_window = window
        self.launch_options = launch
        self.jobs = JobRunner(self)
        self._table_storage = FileTableStorage(window, self.jobs)
        self.app_features = AppFeatures(window, self.jobs, settings, launch.smoke)
        self.health_monitor = HealthMonitor(self.jobs, self)
        self.workspace: Workspace | None = None
        self.player: RecordingPlayer | None = None
        self.welcome: WelcomePage | None = None
        self._secret_store = SecretStore()
        self._prompter = CredentialPrompter(window)
        self._prompts: ClusterPrompts | None = None
        self._host_keys: HostKeyPrompter | None = None
        self._profile_path: Path | None = None
        self._continuation: _Continuation | None = None
        self._loading_toasts: list[Toast] = []
        self._garbage = GarbageCollector(self)
        self._closed = False
        self._apply_settings()
        self.app_features.settings_changed.connect(self._apply_settings)
        window.new_window_requested.connect(lambda: self.open_in_new_window(None))
        window.closing.connect(self.close)
        window.chooser_requested.connect(self.choose_cluster)
        window.history_requested.connect(self.open_history)
        window.add_service_requested.connect(self.add_service)
        window.discovery_requested.connect(self.extend_profile)
        window.new_cluster_requested.connect(self.new_cluster)
        window.setup_requested.connect(self.create_cluster)
        window.restore_requested.connect(self.restore_backup)
        window.edit_cluster_requested.connect(self._edit_open_cluster)
        window.open_file_requested.connect(self._choose_file)
        window.demo_requested.connect(partial(self.open_recording, DEMO_RECORDING_NAME))
        window.close_cluster_requested.connect(partial(self._leave_cluster, self._return_to_start_page))
        window.quit_requested.connect(partial(self._leave_cluster, window.close))
        self.menu_bar = MenuBar(window)
        self.search = SearchController(window, list(self.menu_bar.command_actions), lambda: self.workspace, self.jobs)

    def _apply_settings(self) -> None:
        self.health_monitor.is_enabled = self.app_features.settings.check_clusters and not self.launch_options.smoke

    def start(self) -> None:
        """Open what the command line asks for, else the last cluster, else the start page."""
        self._garbage.start()
        QTimer.singleShot(GC_FREEZE_DELAY_MS, self._garbage.freeze)
        detail_chart.preload()
        self.app_features.start()
        if self.launch_options.recording:
            self.open_recording(self.launch_options.recording, self.launch_options.at)
        elif self.launch_options.cluster:
            self._load(partial(profiles.find_profile, self.launch_options.cluster), self.launch_options.cluster)
        elif (last := self.app_features.settings.last_cluster) and self.launch_options.page != START_PAGE:
            self._load(partial(Path, last), last, quiet=True)
        else:
            self.show_welcome()

    def open_file(self, path: Path) -> None:
        """Open a profile or a recording."""
        if path.suffix.lower() == RECORDING_SUFFIX:
            self.open_recording(path)
        else:
            self._leave_cluster(lambda: self._load(lambda: path, str(path)))

    def _choose_file(self) -> None:
        file_types = _("Profiles and recordings (*.toml *.nasrec)")
        name, _file_type = QFileDialog.getOpenFileName(self.main_window, _("Open"), "", file_types)
        if name:
            self.open_file(Path(name))

    def _leave_cluster(self, leave: Callable[[], object]) -> None:
        """Call `leave`, after confirmation if that would interrupt jobs or programs in terminals."""
        running = self.jobs.running()
        if not running:
            self._replace_cluster(leave)
            return
        ConfirmationDialog(
            title=_("Jobs are still running"),
            subtitle=summarize_names(job.title for job in running),
            text=_("Closing interrupts them. A rebalance continues. To finish a change of permissions, repeat it."),
            confirm_button=button(_("Close anyway"), "danger"),
            on_confirm=partial(self._replace_cluster, leave),
            profile=self.main_window.profile,
            parent=self.main_window,
        ).open()

    def _return_to_start_page(self) -> None:
        self._continuation = None
        self._close_cluster()
        self._profile_path = None
        self.show_welcome()

    def open_in_new_window(self, path: Path | None) -> None:
        """Open a profile in another window, or the start page for None."""
        work = partial(open_cluster_window, path, self.launch_options)
        self.jobs.submit_unlisted(self, work, on_failed=partial(show_error, self.main_window))

    def _replace_cluster(self, load: Callable[[], object]) -> None:
        """Call `load` to replace the open cluster, after confirmation if programs are running in its terminals."""
        if self.workspace is None or self.workspace.request_close(load):
            load()

    def _load(self, find: Callable[[], Path], name: str, quiet: bool = False) -> None:
        """Open the profile file that `find` returns. With `quiet`, a failure shows no error dialog."""

        def read() -> tuple[Path, Profile]:
            path = find()
            return path, profiles.load_profile(path)

        if self.workspace is None:
            show_loading(self.main_window, name)
        failed = partial(self._on_failed, quiet=quiet)
        self.jobs.submit_unlisted(self, read, on_done=lambda loaded: self.open_profile(*loaded), on_failed=failed)

    def _on_failed(self, error: Exception, quiet: bool = False) -> None:
        self._close_loading_toasts()
        if self.workspace is None:
            self.show_welcome()
        if not quiet:
            show_error(self.main_window, error)

    def open_recording(self, name: Path | str, at: str = "") -> None:
        """Open a recording like a cluster, starting at the time `at`."""
        self._leave_cluster(partial(self._load_recording, str(name), at))

    def _load_recording(self, name: str, at: str) -> None:
        """Load a recording. An open cluster stays on screen meanwhile, and for good if loading fails."""
        if self.workspace is None:
            show_loading(self.main_window, name)
        else:
            self._loading_toasts.append(self.main_window.toasts.show(DisplayState.WAITING, loading_text(name)))
        self.jobs.submit_unlisted(
            self, partial(load_recording, name, at), on_done=self._play, on_failed=self._on_failed
        )

    def _close_loading_toasts(self) -> None:
        for toast in self._loading_toasts:
            if toast in self.main_window.toasts.visible_toasts:
                toast.close_toast()
        self._loading_toasts.clear()

    def _play(self, recording: OpenRecording) -> None:
        self._close_loading_toasts()
        self._close_cluster()
        self._profile_path = None
        clock.set_playback_clock(recording.playback.clock.now)
        workspace = self._create_workspace(recording.session)
        self.player = RecordingPlayer(self.main_window, workspace, recording, self.jobs)
        self.player.bar.close_button.clicked.connect(self._close_recording)
        workspace.start()
        self.main_window.show_page(self.launch_options.page)

    def open_history(self) -> None:
        """Open the history of the current cluster in a separate window."""
        page = self.main_window.current_page()
        if self.workspace is not None and self.player is None and page is not None:
            session = self.workspace.session
            work = partial(
                open_history_window, session.profile.name, page.page_id, self.launch_options, session.recorder
            )
            self.jobs.submit_unlisted(self, work, on_failed=partial(show_error, self.main_window))

    def _close_recording(self) -> None:
        """Close the recording, and the window too if it was opened for that recording."""
        if self.launch_options.recording in ("", DEMO_RECORDING_NAME):
            self._return_to_start_page()
        else:
            self.main_window.close()

    def open_profile(self, path: Path | None, profile: Profile) -> Workspace:
        continuation = self._continuation
        self._continuation = None
        self._close_cluster()
        self._profile_path = path
        self._prompts = self._prompter.for_cluster(profile)
        session = Session(profile, StoreOrPromptCredentials(self._secret_store, self._prompts))
        session.file = path
        settings = self.app_features.settings
        if settings.keep_days and not self.launch_options.smoke:
            session.start_recording(daily_recorder(profile, settings.keep_days, settings.keep_mb))
        workspace = self._create_workspace(session)
        self._host_keys = HostKeyPrompter(session.nodes, profile, self.jobs, self.main_window)
        # an explicit reconnect also prompts for the host key again
        workspace.reconnect_requested.connect(self._host_keys.allow_new_prompts)
        self._host_keys.rebuild_requested.connect(lambda node: workspace.run_action(f"node.rebuild:{node}"))
        workspace.nodes_page.add_requested.connect(partial(workspace.install_flow.add_node, self._add_to_profile))
        workspace.discovery_flow.profile_update_requested.connect(self.extend_profile)
        workspace.discovery_flow.settings_requested.connect(self.edit_cluster)
        workspace.discovery_flow.profile_saved.connect(self._on_saved)
        workspace.setup_guide.action_deferred.connect(partial(self._defer_action, profile.name))
        workspace.setup_guide.item_chosen.connect(self.search.open_item)
        workspace.share_flow.action_deferred.connect(partial(self._defer_action, profile.name))
        workspace.controller.plan_ended.connect(self._on_plan_ended)
        self._host_keys.start()
        workspace.start()
        if continuation is not None and continuation.cluster == profile.name:
            continuation.run(workspace)
        if path is not None:
            workspace.controller.changed.connect(partial(self._record_health, path, workspace))
            self.app_features.save_to_settings(last_cluster=str(path.resolve()))
        return workspace

    def _defer_action(self, cluster: str, action: str) -> None:
        self._continuation = _Continuation(cluster, lambda workspace: workspace.run_action(action))

    def _record_health(self, path: Path, workspace: Workspace) -> None:
        verdict = workspace.controller.verdict
        self.health_monitor.record(path, ClusterHealth(verdict.severity, verdict.label, verdict.title))

    def _create_workspace(self, session: Session) -> Workspace:
        workspace = self.workspace = Workspace(
            self.main_window, session, self.jobs, 1000 * self.app_features.settings.poll_seconds
        )
        workspace.notifier.get_min_severity = lambda: self.app_features.settings.notices
        workspace.nodes_page.chart_activated.connect(self._show_chart)
        disabled_reason = session.profile.playback_mode_message or _("This cluster has no profile file.")
        workspace.nodes_page.add_button.set_enabled(session.file is not None, disabled_reason=disabled_reason)
        return workspace

    def _add_to_profile(self) -> None:
        """Add a machine to the profile, then reopen the cluster and start joining it."""
        from nasclustergui.window.add_node import AddNodeFlow

        if self.workspace is None or self._profile_path is None or self._prompts is None:
            return
        credentials = partial(StoreOrPromptCredentials, self._secret_store, self._prompts)
        flow = AddNodeFlow(
            session=self.workspace.session,
            path=self._profile_path,
            credentials=credentials,
            jobs=self.jobs,
            window=self.main_window,
        )
        flow.added.connect(partial(self._on_node_added, self.workspace.session.profile.name))

    def _on_node_added(self, cluster: str, path: Path, node: str) -> None:
        self._continuation = _Continuation(cluster, partial(self._start_join, node))
        self.open_file(path)

    def _start_join(self, node: str, workspace: Workspace) -> None:
        if node in workspace.session.nodes:
            self.main_window.show_page("nodes")
            workspace.run_action(f"node.join:{node}")

    def _on_plan_ended(self, _job: Job, _plan: Plan, error: object) -> None:
        """Reopen the cluster if the plan changed the profile's nodes, or added a service to it."""
        workspace = self.workspace
        if workspace is not None and self._profile_path is not None:
            names = {node.name for node in workspace.session.profile.nodes}
            nodes_changed = names != set(workspace.session.nodes)
            has_moved = workspace.session.profile.node_names_by_host != workspace.opened_profile.node_names_by_host
            if nodes_changed or has_moved or (error is None and workspace.has_new_services()):
                self.open_file(self._profile_path)

    def _close_cluster(self) -> None:
        if self._host_keys is not None:
            self._host_keys.close()
            self._host_keys.deleteLater()
            self._host_keys = None
        if self._prompts is not None:
            self._prompts.close()
            self._prompts = None
        if self.player is not None:
            self.player.close()
            self.player = None
        if self.workspace is not None:
            self.workspace.close()
            self.workspace.deleteLater()
            self.workspace = None
        clock.set_playback_clock(None)
        self.main_window.set_dock(None)
        self.main_window.clear_pages()
        self.welcome = None  # deleted with the pages

    def show_welcome(self) -> None:
        if self.welcome is None:
            self.welcome = WelcomePage(self.jobs, self.health_monitor)
            self.welcome.new_requested.connect(self.new_cluster)
            self.welcome.setup_requested.connect(self.create_cluster)
            self.welcome.restore_requested.connect(self.restore_backup)
            self.welcome.import_requested.connect(self.import_ssh_hosts)
            self.welcome.settings_requested.connect(self.app_features.show_settings)
            self.welcome.about_requested.connect(self.app_features.show_about)
            self.welcome.open_requested.connect(self.open_file)
            self.welcome.edit_requested.connect(self.edit_cluster)
            self.welcome.cluster_list.new_window_requested.connect(self.open_in_new_window)
            self.welcome.demo_requested.connect(partial(self.open_recording, DEMO_RECORDING_NAME))
            self.welcome.recording_requested.connect(self.open_recording)
        self.main_window.set_cluster(None)
        self.main_window.show_instead_of_pages(self.welcome)
        self.main_window.status_bar.set_disconnected()
        self.welcome.refresh()

    def choose_cluster(self) -> None:
        from nasclustergui.window.cluster_chooser import ClusterChooser

        chooser = ClusterChooser(self.jobs, self._profile_path, self.main_window, self.health_monitor)
        chooser.cluster_list.new_window_requested.connect(self.open_in_new_window)
        chooser.open_requested.connect(self.open_file)
        chooser.new_requested.connect(self.new_cluster)
        chooser.edit_requested.connect(self.edit_cluster)
        chooser.open()

    def new_cluster(self) -> None:
        """Open the dialog that connects to a cluster from one address."""
        from nasclustergui.window.connect.dialog import ConnectDialog

        dialog = ConnectDialog(self.jobs, self._secret_store, self.main_window)
        dialog.saved.connect(self._open_new_cluster)
        dialog.open_requested.connect(self.open_file)
        dialog.settings_requested.connect(self._complete_new_profile)
        dialog.open()

    def _open_new_cluster(self, cluster: NewCluster) -> None:
        def announce(_workspace: Workspace) -> None:
            text = join_sentences(_("Saved as {name}.").format(name=cluster.name), *cluster.unseen_notes)
            settings = (_("Cluster settings…"), partial(self.edit_cluster, cluster.path, cluster.settings_section))
            self.main_window.toasts.show(
                DisplayState.WARNING if cluster.unseen_notes else DisplayState.INFO, text, settings
            )

        self._continuation = _Continuation(cluster.name, announce)
        self.open_file(cluster.path)

    def _complete_new_profile(self, profile: Profile, section: str) -> None:
        self._open_profile_dialog(None, profile=None, section=section).form.set_profile(profile)

    def _create_profile_from_hosts(self, hosts: tuple[str, ...]) -> None:
        self._open_profile_dialog(None, profile=None).form.nodes_form.add_hosts(hosts)

    def create_cluster(self, draft: Path | None = None) -> None:
        """Open the setup wizard, for a new cluster or to continue from a draft."""
        from nasclustergui.window.setup_wizard.wizard import SetupWizard

        wizard = SetupWizard(self.jobs, self._secret_store, self.main_window)
        wizard.open_requested.connect(self.open_file)
        wizard.rejected.connect(self._refresh_start_page)
        wizard.finished.connect(wizard.deleteLater)
        wizard.open()
        if draft is not None:
            wizard.files.load_draft(draft)

    def restore_backup(self) -> None:
        from nasclustergui.cluster.backup.dialogs.restore import ClusterRestoreDialog

        def create_credentials(profile: Profile) -> StoreOrPromptCredentials:
            return StoreOrPromptCredentials(self._secret_store, prompter.for_cluster(profile))

        dialog = ClusterRestoreDialog(self.jobs, create_credentials, self.main_window)
        prompter = CredentialPrompter(dialog)
        dialog.open_requested.connect(self.open_file)
        dialog.rejected.connect(prompter.close)
        dialog.rejected.connect(self._refresh_start_page)
        dialog.finished.connect(dialog.deleteLater)
        dialog.open()

    def _refresh_start_page(self) -> None:
        if self.welcome is not None:
            self.welcome.refresh()

    def import_ssh_hosts(self) -> None:
        """Create a profile from hosts in the SSH configuration."""
        from nasclustergui.window.ssh_hosts_dialog import SshHostsDialog

        chooser = SshHostsDialog(self.jobs, self.main_window)
        chooser.hosts_selected.connect(self._create_profile_from_hosts)
        chooser.open()

    def add_service(self) -> None:
        from nasclustergui.window.services_dialog import ServicesDialog

        if self.workspace is not None:
            ServicesDialog(self.main_window, self.workspace.controller.state).open()

    def extend_profile(self) -> None:
        """Open the current profile's form and discover what can be added to it."""
        if (path := self._profile_path) is None:
            return

        def search(profile: Profile) -> None:
            self._open_profile_dialog(path, profile).test_connection()

        self.jobs.submit_unlisted(
            self, partial(profiles.read_profile, path), on_done=search, on_failed=partial(show_error, self.main_window)
        )

    def _edit_open_cluster(self) -> None:
        if self._profile_path is not None:
            self.edit_cluster(self._profile_path)

    def edit_cluster(self, path: Path, section: str = "") -> None:
        """Open the cluster settings, at the section with this ID."""
        read = partial(profiles.read_profile, path)
        self.jobs.submit_unlisted(
            self,
            read,
            on_done=partial(self._open_profile_dialog, path, section=section),
            on_failed=partial(show_error, self.main_window),
        )

    def _open_profile_dialog(self, path: Path | None, profile: Profile | None, section: str = "") -> ProfileDialog:
        from nasclustergui.window.connection_test import connection_tester
        from nasclustergui.window.profile_dialog import ProfileDialog

        tester = connection_tester(self._prompter, self._secret_store)  # reuses the passwords that were already entered
        dialog = ProfileDialog(jobs=self.jobs, tester=tester, path=path, profile=profile, parent=self.main_window)
        dialog.form.section_list.select(section)
        dialog.saved.connect(self._on_created if path is None else self._on_saved)
        dialog.open()
        return dialog

    def _on_created(self, path: Path, _profile: Profile) -> None:
        self.open_file(path)

    def _on_saved(self, path: Path, _profile: Profile) -> None:
        """Open the saved profile if it is the current one or no cluster is open."""
        self.health_monitor.forget(path)
        if self.workspace is None or self._profile_path is None or path.resolve() == self._profile_path.resolve():
            self.open_file(path)

    def _show_chart(self, node: str, chart: str) -> None:
        if self.workspace is not None:
            DetailChartDialog(self.workspace.nodes_page.visible_charts().charts[chart], node, self.main_window).show()

    def close(self) -> None:
        """Save the window state and shut everything down, waiting at most two seconds."""
        if self._closed:
            return
        self._closed = True
        self.app_features.close()
        deadline = time.monotonic() + SHUTDOWN_TIMEOUT
        recorder = self.workspace.session.recorder if self.workspace is not None else None
        self._prompter.close()
        self._close_cluster()
        self.jobs.close()
        if recorder is not None:
            recorder.close(deadline - time.monotonic())
        self._garbage.stop()
        QApplication.quit()
