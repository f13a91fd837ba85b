"""The certificates of the endpoints, the profile and the nodes, with the actions that need the CA."""

import time
from collections.abc import Callable
from typing import Any

from nasclustergui.core.clock import is_playback
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.etcd.access.actions import certificate_actions
from nasclustergui.subsystems.etcd.access.read import TlsState, read_tls_state
from nasclustergui.subsystems.etcd.access.view import rows
from nasclustergui.subsystems.etcd.certificates import dialogs
from nasclustergui.subsystems.etcd.certificates.model import CertificateInventory
from nasclustergui.subsystems.etcd.certificates.read import read_inventory
from nasclustergui.subsystems.etcd.page.section import EtcdReader
from nasclustergui.subsystems.etcd.page.table_pane import TablePane
from nasclustergui.subsystems.etcd.store import EtcdHandle
from nasclustergui.ui.pages.section import build_table

REFRESH_INTERVAL = 300.0  # seconds; certificates rarely change


class CertificatesPane(TablePane):
    def __init__(self, reader: EtcdReader) -> None:
        empty = ("shield", _("No certificates read yet"), _("The certificates are being read from the endpoints."))
        super().__init__(
            reader, build_table(_("etcd certificates"), rows.certificate_columns(now=0.0), flat=True), empty
        )
        self.tls: TlsState | None = None
        self._tls_error: NasError | None = None
        self._tls_read_at = 0.0
        self.set_actions(self, certificate_actions(), renew=self.renew, check=self.check_again)
        self.inventory_query = self.add_polled_query(self._read_inventory, self._show)
        reader.invalidated.connect(self._on_cluster_changed)
        self._show()

    def on_shown(self) -> None:
        self.read_endpoints_if_outdated()

    def read_endpoints_if_outdated(self) -> None:
        if not self._tls_read_at or time.monotonic() - self._tls_read_at > REFRESH_INTERVAL:
            self._tls_read_at = time.monotonic()
            self.reader.read(self, read_tls_state, self._on_tls_read, self._on_tls_failed)

    def check_again(self) -> None:
        self.inventory_query.refresh()
        self._on_cluster_changed()

    def renew(self) -> None:
        """Open the renewal dialog with freshly read files, or ask for the CA if it is not stored."""

        def open_dialog(inventory: CertificateInventory) -> None:
            if inventory.ca_certificate is None:
                self.start_action(dialogs.ImportAuthorityDialog)
            else:
                self.open_plan_dialog(dialogs.RenewCertificatesDialog(inventory, self.reader.profile, self.window()))

        self.run_query(self._read_inventory, open_dialog, self.report_error)

    def action_state(self) -> bool:
        """Return whether the CA is known to be missing."""
        inventory = self.inventory_query.value
        return inventory is not None and inventory.ca_certificate is None

    def blocked_reason(self) -> str:
        return self.reader.profile.playback_mode_message

    def build_action_dialog(self, dialog_class: Callable[..., Any], *arguments: object) -> Any:
        return dialog_class(self.reader.profile, self.window())

    def _read_inventory(self, store: EtcdHandle, job: Job) -> CertificateInventory:
        return read_inventory(store.nodes, self.reader.profile, job)

    def _on_cluster_changed(self) -> None:
        self._tls_read_at = 0.0
        if self.is_active:
            self.read_endpoints_if_outdated()

    def _on_tls_read(self, tls: TlsState) -> None:
        self.tls = tls
        self._tls_error = None
        self._show()

    def _on_tls_failed(self, error: NasError) -> None:
        self._tls_error = error
        self._show()

    def _show(self) -> None:
        inventory = self.inventory_query.value
        inventory_error = self.inventory_query.error
        notes = [error.message_with_hint for error in (self._tls_error, inventory_error) if error is not None]
        shown = []
        if self.tls is not None:
            names = {node.host: node.name for node in self.reader.profile.nodes}
            shown += rows.certificate_rows(self.tls, names, stale=self._tls_error is not None)
            text = _("As of {time}") if is_playback() else _("Checked at {time}.")
            notes.append(text.format(time=short_time(self.tls.read_at)))
        if inventory is not None:
            shown += rows.node_file_rows(inventory, stale=inventory_error is not None)
        self.show_rows(shown, join_sentences(*notes))
