"""The connect dialog: address and login, host key, then what was found. It opens no other dialog on top of itself."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from enum import Enum, auto
from functools import partial
from itertools import pairwise
from pathlib import Path
from typing import NamedTuple

from PySide6.QtCore import QSize, Qt, Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.discovery.new_profile import (
    EnteredPassword,
    SavedCluster,
    discover_cluster,
    find_saved_cluster,
    with_unused_name,
)
from nasclustergui.cluster.discovery.survey import DiscoveryResult, accept_host_key, unknown_host_keys
from nasclustergui.core.bugs import as_nas_error
from nasclustergui.core.errors import HostKeyChanged, HostKeyUnknown, InvalidInput
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.core.prompts import LoginPrompt, PromptHandler
from nasclustergui.local import profiles
from nasclustergui.local.credentials import Credentials
from nasclustergui.local.profiles import StoredProfile
from nasclustergui.local.secret_store import SecretStore, StoreOrPromptCredentials
from nasclustergui.remote.ssh.config_hosts import configured_hosts
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.environment import environment_label
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Banner,
    Label,
    as_widget,
    button,
    clear_layout,
    col,
    row,
    stretched,
)
from nasclustergui.ui.widgets.placeholders import MessagePlaceholder
from nasclustergui.ui.widgets.scrolling import FormScrollArea
from nasclustergui.window.connect.address_step import AddressStep
from nasclustergui.window.connect.host_keys import SingleClickButton, UnknownKeyList
from nasclustergui.window.connect.prompt_step import InlinePrompter, PromptStep
from nasclustergui.window.connect.result_step import ResultStep
from nasclustergui.window.credential_prompts import ClusterPrompts
from nasclustergui.window.host_key_dialog import changed_key_layout, changed_key_subtitle

_SIZE = QSize(760, 620)


class ConnectStep(Enum):
    ADDRESS = auto()
    WORKING = auto()
    PROMPT = auto()
    UNKNOWN_KEY = auto()
    CHANGED_KEY = auto()
    RESULT = auto()


class NewCluster(NamedTuple):
    """A cluster that has just been saved.

    Attributes:
        unseen_notes: What discovery reported after the user last saw its result.
        settings_section: The section of the cluster settings that the notes are about, or "".
    """

    path: Path
    name: str
    unseen_notes: tuple[str, ...]
    settings_section: str


class _Attempt(NamedTuple):
    """What was entered when the user clicked Connect. Discovery runs again with it after each accepted host key."""

    profile: Profile
    credentials: Credentials
    prompts: ClusterPrompts


class ConnectDialog(DialogFrame):
    """Discovers a cluster and saves its profile. Show it with `open()`; it closes before emitting a signal.

    Signals:
        saved: Carries the `NewCluster`.
        open_requested: Carries the path of a profile that was already stored.
        settings_requested: Carries the unsaved profile to be completed in the cluster settings, and the section.
    """

    saved = Signal(object)
    open_requested = Signal(object)
    settings_requested = Signal(object, str)

    def __init__(self, jobs: JobRunner, secret_store: SecretStore, parent: QWidget | None = None) -> None:
        super().__init__(_("Connect to a cluster"), subtitle="", profile=None, size=_SIZE, parent=parent)
        self.setAttribute(Qt.WidgetAttribute.WA_DeleteOnClose)
        self._jobs = jobs
        self._secret_store = secret_store
        self._prompter = InlinePrompter(self, show=self._show_prompt)
        self._stored_profiles: tuple[StoredProfile, ...] = ()
        self._saved_cluster: SavedCluster | None = None
        self._attempt: _Attempt | None = None
        self._job: Job | None = None
        self._result: DiscoveryResult | None = None
        self._declined_hosts: set[str] = set()  # whose keys the user has seen and left out
        self._is_saving = False
        self.step = ConnectStep.ADDRESS
        self.key_list: UnknownKeyList | None = None
        self.prompt_step: PromptStep | None = None
        self.address_step = AddressStep()
        self._lay_out()
        self.address_step.edited.connect(self._update)
        self.finished.connect(self._end_attempt)
        self._load_local_data()
        self._show_address()

    def _lay_out(self) -> None:
        self.open_saved_button = button(_("Open saved cluster"), small=True, on_click=self._open_saved_cluster)
        self.saved_banner = Banner(DisplayState.INFO, title="", buttons=[self.open_saved_button])
        self.save_error_banner = Banner(DisplayState.CRITICAL, title="")
        self._step_layout = col()
        parts = (self.saved_banner, self.save_error_banner, self.address_step, self._step_layout)
        self.scroll_area = FormScrollArea(as_widget(col(*parts, gap=14, margins=(24, 16, 24, 16))))
        self.settings_button = button("", "quiet", "pencil", on_click=self._request_settings)
        self.note = Label("", "caption", "text_secondary", wrap=True)
        self.back_button = button("", on_click=self._go_back)
        self.next_button = SingleClickButton("", "primary", on_click=self._go_on)
        footer = row(
            self.settings_button, stretched(self.note), self.back_button, self.next_button, margins=(16, 12, 24, 12)
        )
        self.set_body_and_footer(col(stretched(self.scroll_area), gap=0), footer)

    def _load_local_data(self) -> None:
        """Read the stored profiles, the SSH aliases and the keyring's state. The dialog also works without them."""

        def on_profiles_read(stored_profiles: tuple[StoredProfile, ...]) -> None:
            self._stored_profiles = stored_profiles
            self._update()

        def read_aliases() -> list[str]:
            return [host.alias for host in configured_hosts()]

        submit = partial(self._jobs.submit_unlisted, self)
        submit(profiles.list_profiles, on_done=on_profiles_read)
        submit(read_aliases, on_done=self.address_step.set_aliases)
        submit(lambda: self._secret_store.keyring_error, on_done=self.address_step.set_keyring_error)

    # ---- Steps

    def _show_step(
        self,
        step: ConnectStep,
        title: str,
        subtitle: str,
        content: QWidget | None = None,
        key_list: UnknownKeyList | None = None,
    ) -> None:
        self.step = step
        self.key_list = key_list
        self.prompt_step = content if isinstance(content, PromptStep) else None
        self.title_label.set_text(title)
        self.subtitle_label.set_text(subtitle)
        self.save_error_banner.hide()
        self.scroll_area.setFocus()  # Keys that were meant for the previous step must not press a button.
        self.address_step.setVisible(step is ConnectStep.ADDRESS)
        clear_layout(self._step_layout)
        if content is not None:
            self._step_layout.addWidget(content, 1)
            content.show()
            self._put_before_footer_in_tab_order(content)
        if key_list is not None:
            key_list.changed.connect(self._update)
        self.scroll_area.verticalScrollBar().setValue(0)
        self._update()

    def _put_before_footer_in_tab_order(self, content: QWidget) -> None:
        children = [child for child in content.findChildren(QWidget) if child.focusPolicy() & Qt.FocusPolicy.TabFocus]
        for earlier, later in pairwise((self.open_saved_button, *children)):
            self.setTabOrder(earlier, later)

    def _show_address(self) -> None:
        self._end_attempt()
        subtitle = _("The other nodes and the services are discovered. Nothing is changed on the cluster.")
        self._show_step(ConnectStep.ADDRESS, _("Connect to a cluster"), subtitle)
        self.address_step.address.setFocus(Qt.FocusReason.OtherFocusReason)

    def _show_progress(self) -> None:
        if self._attempt is None:
            return
        title = _("Connecting to {host}…").format(host=self._attempt.profile.nodes[0].host)
        text = _("Logging in, then discovering the other nodes. A node that is down takes a few seconds.")
        progress = MessagePlaceholder("refresh-cw", "busy", title, text)
        self._show_step(ConnectStep.WORKING, _("Connect to a cluster"), _("Nothing is changed"), progress)

    def _show_prompt(self, question: LoginPrompt) -> PromptStep:
        prompt_step = PromptStep(question)
        prompt_step.form.field.textChanged.connect(self._update)
        prompt_step.finished.connect(self._show_progress)
        self._show_step(ConnectStep.PROMPT, prompt_step.form.texts.title, question.subject, prompt_step)
        prompt_step.form.field.setFocus(Qt.FocusReason.OtherFocusReason)
        return prompt_step

    def _show_failure(self, error: Exception) -> None:
        """Show why the node whose address was entered cannot be used yet."""
        if isinstance(error, HostKeyUnknown):
            key_list = UnknownKeyList([error])
            key_list.rows[0].check.hide()
            content = as_widget(col(key_list, FLEXIBLE_SPACE))
            subtitle = _("No data has been sent yet")
            self._show_step(ConnectStep.UNKNOWN_KEY, _("Verify the host key"), subtitle, content, key_list)
        elif isinstance(error, HostKeyChanged):
            content = as_widget(col(changed_key_layout(error), FLEXIBLE_SPACE))
            self._show_step(ConnectStep.CHANGED_KEY, _("Host key changed"), changed_key_subtitle(error), content)
        else:
            self._show_address()
            self.address_step.show_error(as_nas_error(error))

    def _show_result(self, result: DiscoveryResult) -> None:
        self._result = result
        content = ResultStep(result, self._keys_to_verify(result))
        profile = with_unused_name(result.profile, self._stored_profiles)
        title = ngettext("Found {n} node", "Found {n} nodes", len(profile.nodes)).format(n=len(profile.nodes))
        subtitle = _("The cluster will be saved as {name}, in the environment {environment}.").format(
            name=profile.name, environment=environment_label(profile.environment)
        )
        self._show_step(ConnectStep.RESULT, title, subtitle, content, content.key_list)

    def _keys_to_verify(self, result: DiscoveryResult) -> list[HostKeyUnknown]:
        return [error for _node, error in unknown_host_keys(result.machines) if error.host not in self._declined_hosts]

    # ---- Banner and footer

    def _update(self) -> None:
        self._update_saved_banner()
        is_address_step = self.step is ConnectStep.ADDRESS
        self.settings_button.setVisible(self.step in (ConnectStep.ADDRESS, ConnectStep.RESULT))
        self.settings_button.set_text(_("Enter nodes manually…") if is_address_step else _("Cluster settings…"))
        self.back_button.set_text(_("Cancel") if is_address_step else _("Back"))
        blocked_reason = self._blocked_reason()
        self.note.set_text(blocked_reason)
        self.next_button.set_text(self._next_button_text())
        is_idle = self.step is not ConnectStep.WORKING and not self._is_saving
        self.next_button.set_enabled(is_idle and not blocked_reason, disabled_reason=blocked_reason)
        # Enter neither accepts a host key nor saves a cluster twice.
        is_duplicate = self.step is ConnectStep.RESULT and self._saved_cluster is not None
        self.next_button.setDefault(self.key_list is None and not is_duplicate)
        self.next_button.set_kind("normal" if is_duplicate or self.step is ConnectStep.CHANGED_KEY else "primary")
        self.open_saved_button.set_kind("primary" if is_duplicate else "normal")

    def _update_saved_banner(self) -> None:
        profile = self._current_profile()
        machines = self._result.machines if self._result is not None else ()
        saved = self._saved_cluster = find_saved_cluster(profile, self._stored_profiles, machines)
        self.saved_banner.setVisible(saved is not None and self.step in (ConnectStep.ADDRESS, ConnectStep.RESULT))
        if saved is not None:
            title = _("{host} is a node of the saved cluster {name}").format(host=saved.host, name=saved.name)
            self.saved_banner.set_message(DisplayState.INFO, title)

    def _blocked_reason(self) -> str:
        if self.prompt_step is not None and not self.prompt_step.form.field.text():
            return self.prompt_step.form.texts.empty_field_hint
        if self.key_list is not None and not self.key_list.has_been_seen:
            return _("Scroll down to see all fingerprints")
        return ""

    def _next_button_text(self) -> str:
        if self.prompt_step is not None:
            return self.prompt_step.form.texts.verb
        if self.step is ConnectStep.UNKNOWN_KEY:
            return ngettext("Accept key", "Accept {n} keys", 1)
        if self.step is ConnectStep.CHANGED_KEY:
            return _("Reconnect")
        if self.step is not ConnectStep.RESULT:
            return _("Connect")
        if key_count := len(self._selected_keys()):
            return ngettext("Accept key and open", "Accept {n} keys and open", key_count).format(n=key_count)
        return _("Open cluster") if self._saved_cluster is None else _("Save as a new cluster")

    def _selected_keys(self) -> tuple[HostKeyUnknown, ...]:
        return self.key_list.selected_keys() if self.key_list is not None else ()

    def _current_profile(self) -> Profile:
        """Return what has been discovered, else what has been entered, else an empty profile."""
        if self._result is not None:
            return self._result.profile
        try:
            return self.address_step.profile()
        except InvalidInput:
            return Profile(name="", nodes=())

    # ---- Actions

    def _go_back(self) -> None:
        if self.step is ConnectStep.ADDRESS:
            self.reject()
        elif not self._is_saving:
            self._show_address()

    def _go_on(self) -> None:
        if self.prompt_step is not None:
            self.prompt_step.accept()
        elif self._attempt is None:
            self._start_attempt()
        elif self._result is not None:
            self._accept_result(self._attempt, self._result)
        else:
            keys = [(self._attempt.profile.nodes[0], error) for error in self._selected_keys()]
            self._discover(self._attempt, keys, on_done=self._show_result)

    def _start_attempt(self) -> None:
        profile = self.address_step.validate()
        if profile is None:
            return
        self.address_step.clear_error()
        prompts = self._prompter.for_cluster(profile)
        ask: PromptHandler = prompts
        if (password := self.address_step.entered_password()) is not None:
            ask = EnteredPassword(profile, password, remember=self.address_step.remember_check.isChecked(), ask=prompts)
        self._attempt = _Attempt(profile, StoreOrPromptCredentials(self._secret_store, ask), prompts)
        self._discover(self._attempt, accepted_keys=(), on_done=self._show_result)

    def _end_attempt(self) -> None:
        """Stop the discovery and its prompts, and forget what it has found."""
        attempt = self._attempt
        self._attempt = None
        self._result = None
        self._declined_hosts.clear()
        if self._job is not None:
            self._job.cancel()
        if attempt is not None:
            attempt.prompts.close()

    def _discover(
        self,
        attempt: _Attempt,
        accepted_keys: Sequence[tuple[NodeProfile, HostKeyUnknown]],
        on_done: Callable[[DiscoveryResult], None],
    ) -> None:
        """Store the accepted host keys, then discover the cluster in a worker thread."""

        def work(job: Job) -> DiscoveryResult:
            for node, error in accepted_keys:
                accept_host_key(attempt.profile, node, error)
            return discover_cluster(attempt.profile, attempt.credentials, job)

        def unless_abandoned(callback: Callable[..., None]) -> Callable[..., None]:
            return lambda *outcome: callback(*outcome) if attempt is self._attempt else None

        self._result = None
        self._show_progress()
        self._job = self._jobs.submit(
            owner=self,
            job=Job(_("Connect to a cluster"), unlisted=True),
            work=work,
            on_done=unless_abandoned(on_done),
            on_failed=unless_abandoned(self._show_failure),
            on_cancelled=unless_abandoned(self._show_address),
        )

    def _accept_result(self, attempt: _Attempt, shown: DiscoveryResult) -> None:
        """Save the cluster, after scanning the machines whose keys the user has accepted."""
        selected = self._selected_keys()
        if not selected:
            self._save(shown, unseen_notes=())
            return
        unknown_keys = unknown_host_keys(shown.machines)
        self._declined_hosts.update(error.host for _node, error in unknown_keys if error not in selected)
        accepted_keys = [(node, error) for node, error in unknown_keys if error in selected]
        self._discover(attempt, accepted_keys, on_done=partial(self._save_unless_surprising, shown))

    def _save_unless_surprising(self, shown: DiscoveryResult, result: DiscoveryResult) -> None:
        """Save the result, or show it if it has failures or host keys that the user has not seen."""
        self._show_result(result)
        if _failures(result) <= _failures(shown) and self.key_list is None:
            self._save(result, tuple(note for note in result.service_notes if note not in shown.service_notes))

    def _save(self, result: DiscoveryResult, unseen_notes: tuple[str, ...]) -> None:
        def save() -> NewCluster:
            profile = with_unused_name(result.profile, profiles.list_profiles())
            return NewCluster(profiles.save_profile(profile), profile.name, unseen_notes, _settings_section(result))

        self._is_saving = True
        self._update()
        self._jobs.submit_unlisted(
            self, save, on_done=self._on_saved, on_failed=self._on_save_failed, locked_resources=("profiles",)
        )

    def _on_saved(self, cluster: NewCluster) -> None:
        self.accept()
        self.saved.emit(cluster)

    def _on_save_failed(self, error: Exception) -> None:
        self._is_saving = False
        problem = as_nas_error(error)
        self.save_error_banner.set_message(DisplayState.CRITICAL, str(problem), problem.hint)
        self.save_error_banner.show()
        self.scroll_area.verticalScrollBar().setValue(0)
        self._update()

    def _open_saved_cluster(self) -> None:
        if (saved := self._saved_cluster) is not None and not self._is_saving:
            self.accept()
            self.open_requested.emit(saved.stored.path)

    def _request_settings(self) -> None:
        if self._is_saving:
            return
        profile = self._current_profile()
        section = ""
        if self._result is None:
            profile = replace(profile, name="")
        else:
            profile = with_unused_name(profile, self._stored_profiles)
            section = _settings_section(self._result)
        self.accept()
        self.settings_requested.emit(profile, section)

    def reject(self) -> None:
        """Close without saving, unless the profile is already being written."""
        if not self._is_saving:
            super().reject()


def _failures(result: DiscoveryResult) -> set[tuple[str, type]]:
    return {(machine.node.host, type(machine.error)) for machine in result.machines if machine.error is not None}


def _settings_section(result: DiscoveryResult) -> str:
    return next(iter(result.subsystems_with_notes), "")
