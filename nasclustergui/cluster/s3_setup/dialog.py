"""The dialog that sets up S3, adds gateways and replaces the certificate."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QGridLayout, QLineEdit, QSpinBox, QWidget

from nasclustergui.cluster.s3_setup.model import S3Facts, S3SetupSpec
from nasclustergui.cluster.s3_setup.plans import plan_set_up_s3
from nasclustergui.cluster.s3_setup.read import read_s3_facts
from nasclustergui.cluster.s3_setup.settings import current_spec
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.services import MAX_PORT
from nasclustergui.local.server_certificate import ServerCertificate, load_server_certificate
from nasclustergui.session.session import Session
from nasclustergui.ui.jobs.background_reader import BackgroundReader, LatestQuery
from nasclustergui.ui.plans.form import PlanForm
from nasclustergui.ui.widgets.list_fields import PathField
from nasclustergui.ui.widgets.parts import Label, as_widget, col, combo, side_by_side

_NODE_COLUMNS = 4
_CertificateFiles = tuple[str, str, str]


class S3SetupDialog(PlanForm):
    """Reads the nodes when it opens, and the certificate files whenever one is chosen."""

    def __init__(self, profile: Profile, reader: BackgroundReader[Session], parent: QWidget) -> None:
        description = _("Object gateways serve Ceph's storage over HTTPS, behind a virtual IP.")
        super().__init__(_("Set up S3"), description, profile, size=QSize(720, 680), parent=parent)
        self.facts: S3Facts | None = None
        self._certificate_query = LatestQuery(reader, self)
        self._unavailable_reason = _("Checking the nodes…")
        self._requested_files: _CertificateFiles | None = None
        self._loaded: ServerCertificate | NasError | None = None
        self.nodes = {name: QCheckBox(name.replace("&", "&&")) for name in profile.ceph.nodes}
        self.has_balancer = QCheckBox(_("Behind a load balancer"))
        self.virtual_ip = QLineEdit(placeholderText="10.0.0.100/24")
        self.port = QSpinBox(minimum=1, maximum=MAX_PORT)
        self.dns_name = QLineEdit(placeholderText="s3.example.org")
        self.gateway_port = QSpinBox(minimum=1, maximum=MAX_PORT)
        self.uses_cluster_ca = combo([(_("From the cluster's CA"), True), (_("My own certificate"), False)])
        self.renew = QCheckBox(_("Issue a new certificate now"))
        self.certificate = self._add_path_field("certificate", _("Certificate file"), _("PEM, with its chain"))
        self.key = self._add_path_field("key", _("Key file"), _("Unless it is in the certificate file"))
        self.ca = self._add_path_field("ca", _("CA certificate"), _("Unless the CA is a public one"))
        self._build()
        reading = reader.read(self, read_s3_facts, self.show_facts, self._on_failed)
        self.finished.connect(lambda _result: reading.cancel())

    def _add_path_field(self, name: str, title: str, hint: str) -> PathField:
        field = self.fields[name] = PathField(title, title, hint)
        self.revalidate_on_change(field.edit)
        return field

    def _build(self) -> None:
        grid = QGridLayout()
        for index, choice in enumerate(self.nodes.values()):
            grid.addWidget(choice, *divmod(index, _NODE_COLUMNS))
        self.revalidate_on_change(*self.nodes.values(), self.has_balancer, self.renew)
        address_hint = _("An existing virtual IP, or an unused address")
        address = side_by_side(
            self.add_field("address", _("Virtual IP"), self.virtual_ip, address_hint),
            self.add_field("port", _("Port"), self.port),
        )
        self.fields["binds"] = self.fields["port"]
        self._address = as_widget(col(address))
        self._files = as_widget(col(side_by_side(self.certificate, self.key, self.ca)))
        names = side_by_side(
            self.add_field("dns_name", _("DNS name (optional)"), self.dns_name),
            self.add_field("gateway_port", _("Port of the gateways"), self.gateway_port),
        )
        source = self.add_field("source", _("Certificate"), self.uses_cluster_ca)
        items = (self.has_balancer, self._address, names, source, self.renew, self._files)
        self._form = as_widget(col(Label(_("Gateways"), "strong"), grid, *items, gap=12))
        self._form.setEnabled(False)
        self._show_spec(S3SetupSpec(nodes=()))
        self.build_form(self._form)

    def show_facts(self, facts: S3Facts) -> None:
        spec = current_spec(facts)
        self._show_spec(spec)
        for name, choice in self.nodes.items():
            has_gateway = facts.settings is not None and name in spec.nodes
            choice.setEnabled(not has_gateway)
        self.facts = facts
        self._form.setEnabled(True)
        self.refresh()

    def _show_spec(self, spec: S3SetupSpec) -> None:
        for name, choice in self.nodes.items():
            choice.setChecked(name in spec.nodes)
        self.has_balancer.setChecked(spec.has_balancer)
        self.virtual_ip.setText(spec.virtual_ip)
        self.port.setValue(spec.port)
        self.dns_name.setText(spec.dns_name)
        self.gateway_port.setValue(spec.gateway_port)
        self.uses_cluster_ca.setCurrentIndex(self.uses_cluster_ca.findData(spec.uses_cluster_ca))

    def _on_failed(self, error: NasError) -> None:
        self._unavailable_reason = error.message_with_hint
        self.refresh()

    def refresh(self) -> None:
        uses_cluster_ca = self.uses_cluster_ca.currentData()
        self._address.setVisible(self.has_balancer.isChecked())
        self._files.setVisible(not uses_cluster_ca)
        self.renew.setVisible(uses_cluster_ca and self.facts is not None and self.facts.settings is not None)
        super().refresh()

    def make_plan(self) -> Plan:
        if self.facts is None:
            raise InvalidInput(self._unavailable_reason)
        uses_cluster_ca = self.uses_cluster_ca.currentData()
        spec = S3SetupSpec(
            nodes=tuple(name for name, choice in self.nodes.items() if choice.isChecked()),
            virtual_ip=self.virtual_ip.text().strip(),
            has_balancer=self.has_balancer.isChecked(),
            port=self.port.value(),
            gateway_port=self.gateway_port.value(),
            dns_name=self.dns_name.text().strip(),
            uses_cluster_ca=uses_cluster_ca,
            certificate=None if uses_cluster_ca else self._own_certificate(),
            renew=self.renew.isChecked(),
        )
        return plan_set_up_s3(self.facts, spec)

    def _own_certificate(self) -> ServerCertificate | None:
        """Return the certificate in the chosen files. Raises NasError while they are being read, or are unusable."""
        files = (self.certificate.edit.text().strip(), self.key.edit.text().strip(), self.ca.edit.text().strip())
        if not files[0]:
            return None
        if files != self._requested_files:
            self._requested_files = files
            self._loaded = None
            self._certificate_query.start(
                lambda _session, _job: load_server_certificate(*files),
                on_done=self._on_loaded,
                on_failed=self._on_loaded,
            )
        if self._loaded is None:
            raise InvalidInput(_("Reading the certificate…"))
        if isinstance(self._loaded, NasError):
            raise self._loaded
        return self._loaded

    def _on_loaded(self, result: ServerCertificate | NasError) -> None:
        self._loaded = result
        self.refresh()
