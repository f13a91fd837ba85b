"""The fifth step: the optional services."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from PySide6.QtWidgets import QCheckBox, QLayout, QLineEdit

from nasclustergui.cluster.setup.description import ClusterDescription, ServicesDescription
from nasclustergui.cluster.setup.description_validation import REPLICA_COUNT, service_errors
from nasclustergui.cluster.setup.workflow import SetupInspection
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.setup.validation import split_addresses
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Field, Label, as_widget, col, row, stretched
from nasclustergui.window.setup_wizard.failover_form import FailoverVolumeForm
from nasclustergui.window.setup_wizard.step import WizardStep, mark_invalid_fields
from nasclustergui.window.setup_wizard.storage_choice import DEFAULT_VOLUME


class ServicesStep(WizardStep):
    """With `suggests_volume`, the first volume is selected once there are enough disks for it."""

    def __init__(self) -> None:
        super().__init__(_("Services"))
        self.suggests_volume = True
        self._prefix_length = ""
        self.volume_check = QCheckBox(_("First volume"))
        self.smb_check = QCheckBox(_("Clustered SMB"))
        self.virtual_ip_check = QCheckBox(_("Virtual IP with load balancers"))
        self.swarm_check = QCheckBox(_("Docker Swarm"))
        self.prometheus_check = QCheckBox(_("Prometheus"))
        self.logs_check = QCheckBox(_("Log collection"))
        self.volume = QLineEdit()
        self.smb_addresses = QLineEdit()
        self.virtual_ip = QLineEdit()
        self.time_servers = QLineEdit()
        self.restrict_check = QCheckBox(_("Restrict access to GlusterFS"))
        self.tls_check = QCheckBox(_("Encrypt GlusterFS with TLS"))
        self.client_networks = QLineEdit()
        self.client_networks.setPlaceholderText(_("Only the nodes"))
        hint = _("Networks or addresses, such as 10.0.5.0/24. SMB and NFS clients need no entry.")
        clients = Field(_("Client networks"), self.client_networks, hint)
        volume = Field(_("Volume name"), self.volume)
        smb = Field(_("Floating addresses"), self.smb_addresses)
        virtual_ip = Field(
            _("Address"), self.virtual_ip, _("An alert stays open until your web UI answers on port 8080 of a node.")
        )
        time_servers = Field(
            _("Time servers"), self.time_servers, _("If empty, the distribution's default time servers are used.")
        )
        self._fields = {
            "storage.client_networks": clients,
            "services.volume": volume,
            "services.smb_addresses": smb,
            "services.virtual_ip": virtual_ip,
            "time_servers": time_servers,
        }
        self.failover = FailoverVolumeForm()
        self.failover.edited.connect(self.edited)
        gluster_options = col(
            self._option(self.volume_check, _("Keeps 3 copies of every file, on different machines."), volume),
            self._option(
                self.restrict_check,
                _("GlusterFS has no login: a machine that may mount a volume can read and delete all of its files."),
                clients,
            ),
            self._option(
                self.tls_check, _("Protects files between the nodes, at some cost in speed. Mounts need a certificate.")
            ),
            self._option(self.smb_check, _("Serves Windows shares at addresses that move if a node fails."), smb),
            gap=14,
        )
        self._gluster_options = as_widget(gluster_options)
        self.build_layout(
            _introduction_text(uses_gluster=True),
            self.failover,
            self._gluster_options,
            self._option(
                self.virtual_ip_check,
                _("One address for your web UI and API that moves to another manager if one fails."),
                virtual_ip,
            ),
            self._option(self.swarm_check, _("Runs containers on all nodes.")),
            self._option(self.prometheus_check, _("Keeps the history of the metrics and raises alerts.")),
            self._option(self.logs_check, _("Keeps the logs of all nodes in one place, also of a node that is down.")),
            time_servers,
            FLEXIBLE_SPACE,
        )
        for editor in (self.volume, self.client_networks, self.smb_addresses, self.virtual_ip, self.time_servers):
            editor.textChanged.connect(self.edited)

    def _option(self, check: QCheckBox, explanation: str, field: Field | None = None) -> QLayout:
        check.setAccessibleDescription(explanation)
        check.toggled.connect(self.edited)
        note = col(Label(explanation, "caption", "text_secondary", wrap=True), margins=(theme.px(24), 0, 0, 0))
        option = col(check, note, gap=0)
        if field is not None:
            field.hide()
            check.toggled.connect(field.setVisible)
            note.addLayout(row(stretched(field), FLEXIBLE_SPACE))
        return option

    def on_enter(self, description: ClusterDescription, inspection: SetupInspection) -> None:
        services = description.services
        self.introduction.set_text(_introduction_text(uses_gluster=description.uses_gluster))
        self._gluster_options.setVisible(description.uses_gluster)
        self.failover.show_description(description, inspection)
        self.volume_check.setChecked(bool(services.volume))
        has_disks = sum(bool(machine.disks) for machine in description.machines) >= REPLICA_COUNT
        if self.suggests_volume and has_disks and description.uses_gluster:
            self.volume_check.setChecked(True)
            self.suggests_volume = False
        self.volume.setText(services.volume or DEFAULT_VOLUME)
        self.restrict_check.setChecked(description.storage.client_networks is not None)
        self.client_networks.setText(", ".join(description.storage.client_networks or ()))
        self.tls_check.setChecked(description.storage.tls)
        self.smb_check.setChecked(bool(services.smb_addresses))
        self.smb_addresses.setText(", ".join(services.smb_addresses))
        self.virtual_ip_check.setChecked(bool(services.virtual_ip))
        self.virtual_ip.setText(services.virtual_ip)
        self.swarm_check.setChecked(services.swarm)
        self.prometheus_check.setChecked(services.prometheus)
        self.logs_check.setChecked(services.logs)
        self.time_servers.setText(", ".join(description.time_servers))
        manager = inspection.report.machines[description.managers[0].name]
        if address := manager.find_interface_address(manager.address):
            self.virtual_ip.setPlaceholderText(_("An unused address in {network}").format(network=address.network))
            self.failover.address.setPlaceholderText(self.virtual_ip.placeholderText())
            self.smb_addresses.setPlaceholderText(_("Unused addresses in {network}").format(network=address.network))
            self._prefix_length = address.network.partition("/")[2]

    def apply_to(self, description: ClusterDescription) -> ClusterDescription:
        virtual_ip = self.virtual_ip.text().strip() if self.virtual_ip_check.isChecked() else ""
        if virtual_ip and "/" not in virtual_ip:
            virtual_ip += f"/{self._prefix_length}"
        services = ServicesDescription(
            volume=self.volume.text().strip() if self.volume_check.isChecked() else "",
            virtual_ip=virtual_ip,
            swarm=self.swarm_check.isChecked(),
            prometheus=self.prometheus_check.isChecked(),
            logs=self.logs_check.isChecked(),
            smb_addresses=split_addresses(self.smb_addresses.text()) if self.smb_check.isChecked() else (),
        )
        networks = split_addresses(self.client_networks.text()) if self.restrict_check.isChecked() else None
        return replace(
            description,
            storage=replace(description.storage, client_networks=networks, tls=self.tls_check.isChecked()),
            services=services,
            failover_volume=None if description.uses_gluster else self.failover.volume(),
            time_servers=tuple(self.time_servers.text().replace(",", " ").split()),
        )

    def validate(self, description: ClusterDescription) -> Sequence[InvalidInput]:
        errors = [*service_errors(description), *self.failover.size_errors(description)]
        if self.volume_check.isChecked() and not description.services.volume:
            errors.append(InvalidInput(_("Enter a name for the volume.")))
        if self.virtual_ip_check.isChecked() and not description.services.virtual_ip:
            errors.append(InvalidInput(_("Enter the virtual IP.")))
        if self.smb_check.isChecked() and not description.services.smb_addresses:
            errors.append(InvalidInput(_("Enter the floating addresses.")))
        mark_invalid_fields(self._fields | self.failover.fields, errors)
        return errors


def _introduction_text(*, uses_gluster: bool) -> str:
    if uses_gluster:
        return _(
            "GlusterFS, etcd and time synchronization are always set up. The services below can also be added later."
        )
    return _(
        "Ceph, the failover volume, clustered SMB, etcd and time synchronization are always set up. "
        "The other services can also be added later."
    )
