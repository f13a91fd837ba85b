"""The base class of the etcd page's sections, and their background reader."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.core.cluster_lock import LockStatus
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.keyvalue.location import ETCD_LOCATION
from nasclustergui.keyvalue.section import KeyReader, KeyValueSection
from nasclustergui.subsystems.etcd.model import EtcdState
from nasclustergui.subsystems.etcd.store import EtcdHandle
from nasclustergui.ui.jobs.runner import JobRunner

StoreFactory = Callable[[], EtcdHandle]


@dataclass(frozen=True)
class EtcdPollResult:
    """The last etcd state given to the page. If `error` is set, it could not be refreshed and the state is stale."""

    state: EtcdState | None = None
    error: NasError | None = None


class EtcdSection(KeyValueSection):
    """A section of the etcd page."""

    reader: EtcdReader
    checks_plans = False

    def __init__(self, reader: EtcdReader, parent: QWidget | None = None) -> None:
        super().__init__(reader, parent)
        self.reader = reader
        self.poll_result = EtcdPollResult()

    def set_poll_result(self, view: EtcdPollResult) -> None:
        """Update the section with a newer state. Called at every poll, so it must be cheap if nothing changed."""
        self.poll_result = view

    def action_state(self) -> Any:
        return self.poll_result.state

    def build_action_plan(self, plan_function: Callable[..., Plan], *arguments: object) -> Plan:
        return plan_function(self.action_state(), self.reader.cluster_name, *arguments)

    def build_action_dialog(self, dialog_class: Callable[..., Any], *arguments: object) -> Any:
        return dialog_class(self.action_state(), self.reader.profile, self.window(), *arguments)


def refresh_error_text(error: NasError | None) -> str:
    return _("etcd could not be refreshed: {error}").format(error=error) if error is not None else ""


class EtcdReader(KeyReader[EtcdHandle]):
    """The background reader of the etcd sections. `lock_status` is the state of the cluster lock."""

    lock_changed = Signal()

    def __init__(self, profile: Profile, jobs: JobRunner | None = None, store: StoreFactory | None = None) -> None:
        """`store` returns the handle for etcd access. It may prompt for a password, so only workers call it."""
        super().__init__(profile, jobs, store, location=ETCD_LOCATION, page_id="config")
        self.lock_status = LockStatus()

    def set_lock_status(self, status: LockStatus) -> None:
        self.lock_status = status
        self.lock_changed.emit()
