"""The server's name and address, and the optional services."""

from collections.abc import Sequence
from dataclasses import replace

from PySide6.QtWidgets import QCheckBox, QLayout, QLineEdit

from nasclustergui.cluster.setup.description import ClusterDescription, ServicesDescription
from nasclustergui.cluster.setup.description_validation import REPLICA_COUNT, service_errors
from nasclustergui.cluster.setup.server_name import SERVER_NAME_FIELD, suggest_server_name
from nasclustergui.cluster.setup.storage_kinds import DEFAULT_VOLUME
from nasclustergui.cluster.setup.workflow import SetupInspection
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.setup.model import DEFAULT_NAME
from nasclustergui.subsystems.share.setup.validation import split_addresses
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Field, as_widget, col, row, stretched
from nasclustergui.window.setup_wizard.failover_form import FailoverVolumeForm
from nasclustergui.window.setup_wizard.step import WizardStep, explained_option, mark_invalid_fields

DEFAULT_SHARE = "files"


class ServicesStep(WizardStep):
    """The optional services. Those of an office are selected once per kind of storage.

    Attributes:
        suggests_volume: Whether the first volume is selected once there are enough disks for it.
    """

    def __init__(self) -> None:
        super().__init__(_("Services"))
        self.suggests_volume = True
        self._applied_purpose: tuple[bool, bool] | None = None
        self._prefix_length = ""
        self._uses_gluster = True
        self.volume_check = QCheckBox(_("First volume"))
        self.smb_check = QCheckBox(_("Clustered SMB"))
        self.share_check = QCheckBox(_("First share"))
        self.notifications_check = QCheckBox(_("Notifications with a standby node"))
        self.disks_check = QCheckBox(_("Disk monitoring"))
        self.share = QLineEdit()
        self.server_name = QLineEdit()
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
        self._server_name_field = Field(_("Server name"), self.server_name)
        share = Field(_("Share name"), self.share)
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
            SERVER_NAME_FIELD: self._server_name_field,
            "services.share": share,
            "services.virtual_ip": virtual_ip,
            "time_servers": time_servers,
        }
        self.failover = FailoverVolumeForm()
        self.failover.edited.connect(self.edited)
        share_text = _("For all users, with a recycle bin. Where snapshots are possible, also with previous versions.")
        self._smb_options = as_widget(
            col(
                row(stretched(self._server_name_field), FLEXIBLE_SPACE),
                self._option(self.share_check, share_text, share),
                gap=14,
            )
        )
        file_options = col(
            self._option(self.volume_check, _("Keeps 3 copies of every file, on different machines."), volume),
            self._option(self.smb_check, _("Serves Windows shares at addresses that move if a node fails."), smb),
            gap=14,
        )
        security_options = col(
            self._option(
                self.restrict_check,
                _("GlusterFS has no login: a machine that may mount a volume can read and delete all of its files."),
                clients,
            ),
            self._option(
                self.tls_check, _("Protects files between the nodes, at some cost in speed. Mounts need a certificate.")
            ),
            gap=14,
        )
        monitoring_options = col(
            self._option(
                self.notifications_check,
                _("A second node reports a failure of the first. You enter the mail server after the setup."),
            ),
            self._option(self.disks_check, _("Runs the disks' self-tests, and reports failing disks.")),
            gap=14,
        )
        self._gluster_options = (as_widget(file_options), as_widget(security_options))
        self._monitoring_options = as_widget(monitoring_options)
        for check, dependent in (
            (self.smb_check, self._smb_options),
            (self.prometheus_check, self._monitoring_options),
        ):
            dependent.hide()
            check.toggled.connect(dependent.setVisible)
        self.build_layout(
            _introduction_text(is_office=True, uses_gluster=True),
            self.failover,
            self._gluster_options[0],
            self._smb_options,
            self._option(self.prometheus_check, _("Keeps the history of the metrics and raises alerts.")),
            self._monitoring_options,
            self._gluster_options[1],
            self._option(
                self.virtual_ip_check,
                _("One address for your web UI and API that moves to another manager if one fails."),
                virtual_ip,
            ),
            self._option(self.swarm_check, _("Runs containers on all nodes.")),
            self._option(self.logs_check, _("Keeps the logs of all nodes in one place, also of a node that is down.")),
            time_servers,
            FLEXIBLE_SPACE,
        )
        editors = (
            self.volume,
            self.client_networks,
            self.smb_addresses,
            self.server_name,
            self.share,
            self.virtual_ip,
            self.time_servers,
        )
        for editor in editors:
            editor.textChanged.connect(self.edited)

    def _option(self, check: QCheckBox, explanation: str, field: Field | None = None) -> QLayout:
        check.toggled.connect(self.edited)
        if field is None:
            return explained_option(check, explanation)
        field.hide()
        check.toggled.connect(field.setVisible)
        return explained_option(check, explanation, row(stretched(field), FLEXIBLE_SPACE))

    def keep_selection(self, description: ClusterDescription) -> None:
        """Treat the purpose as applied, since the description has its own selection of services."""
        self._applied_purpose = (self.is_office, description.uses_gluster)

    def _apply_purpose(self, description: ClusterDescription) -> None:
        """Select the services of an office, or clear them if the purpose is no longer one."""
        was_office = self._applied_purpose is not None and self._applied_purpose[0]
        if self._applied_purpose != (self.is_office, description.uses_gluster) and (self.is_office or was_office):
            for check in (self.prometheus_check, self.notifications_check, self.disks_check):
                check.setChecked(self.is_office)
            self.smb_check.setChecked(self.is_office and description.uses_gluster)
            self.share_check.setChecked(self.is_office)
            if self.smb_check.isChecked():
                self.volume_check.setChecked(True)
            if self.is_office and not self.server_name.text():
                self.server_name.setText(suggest_server_name(description))
        self.keep_selection(description)

    def on_enter(self, description: ClusterDescription, inspection: SetupInspection) -> None:
        services = description.services
        self.introduction.set_text(_introduction_text(is_office=self.is_office, uses_gluster=description.uses_gluster))
        for options in self._gluster_options:
            options.setVisible(description.uses_gluster)
        self.failover.show_description(description, inspection, is_office=self.is_office)
        self.volume_check.setChecked(bool(services.volume))
        has_disks = sum(bool(machine.disks) for machine in description.machines) >= REPLICA_COUNT
        if self.suggests_volume and has_disks and description.uses_gluster:
            self.volume_check.setChecked(True)
            self.suggests_volume = False
        self.volume.setText(services.volume or DEFAULT_VOLUME)
        self.restrict_check.setChecked(description.storage.client_networks is not None)
        self.client_networks.setText(", ".join(description.storage.client_networks or ()))
        self.tls_check.setChecked(description.storage.tls)
        self.smb_check.setChecked(description.uses_gluster and bool(services.smb_addresses or services.share))
        self.smb_addresses.setText(", ".join(services.smb_addresses))
        self.virtual_ip_check.setChecked(bool(services.virtual_ip))
        self.virtual_ip.setText(services.virtual_ip)
        self.swarm_check.setChecked(services.swarm)
        self.prometheus_check.setChecked(services.prometheus)
        self.notifications_check.setChecked(services.notifications)
        self.disks_check.setChecked(services.disk_monitoring)
        self.server_name.setText(services.server_name)
        self.share_check.setChecked(bool(services.share))
        self.share.setText(services.share or DEFAULT_SHARE)
        self.logs_check.setChecked(services.logs)
        self._apply_purpose(description)
        self._uses_gluster = description.uses_gluster
        self._smb_options.setVisible(self._has_smb)
        first_input = self.smb_addresses if self.smb_check.isChecked() else self.volume_check
        self.setFocusProxy(first_input if description.uses_gluster else self.failover.address)
        self.time_servers.setText(", ".join(description.time_servers))
        manager = inspection.report.machines[description.managers[0].name]
        if address := manager.find_interface_address(manager.address):
            self.virtual_ip.setPlaceholderText(_("An unused address in {network}").format(network=address.network))
            self.failover.address.setPlaceholderText(self.virtual_ip.placeholderText())
            self.smb_addresses.setPlaceholderText(_("Unused addresses in {network}").format(network=address.network))
            self._prefix_length = address.network.partition("/")[2]

    @property
    def _has_smb(self) -> bool:
        return self.smb_check.isChecked() or not self._uses_gluster

    @property
    def _has_share(self) -> bool:
        return self._has_smb and self.share_check.isChecked()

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
            share=self.share.text().strip() if self._has_share else "",
            log_changes=self._has_share,
            server_name=self.server_name.text().strip() if self._has_smb else "",
            notifications=self.prometheus_check.isChecked() and self.notifications_check.isChecked(),
            disk_monitoring=self.prometheus_check.isChecked() and self.disks_check.isChecked(),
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
            errors = [error for error in errors if error.field != "services.share"]
            errors.append(InvalidInput(_("Enter the floating addresses.")))
        if self._has_share and not description.services.share:
            errors.append(InvalidInput(_("Enter a name for the share.")))
        address = "\\\\" + (description.services.server_name or DEFAULT_NAME)
        self._server_name_field.set_hint(_("The name that people see, as in {address}").format(address=address))
        mark_invalid_fields(self._fields | self.failover.fields, errors)
        return errors


def _introduction_text(*, is_office: bool, uses_gluster: bool) -> str:
    if is_office:
        return _("Enter where people will reach the files. The services that an office needs are already selected.")
    if uses_gluster:
        return _(
            "GlusterFS, etcd and time synchronization are always set up. The services below can also be added later."
        )
    return _(
        "Ceph, the failover volume, clustered SMB, etcd and time synchronization are always set up. "
        "The other services can also be added later."
    )
