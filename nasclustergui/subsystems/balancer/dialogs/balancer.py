"""The dialog that creates a load balancer, optionally from a preset, or edits an existing one."""

import re
from dataclasses import replace
from typing import Any

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QComboBox, QLineEdit, QWidget

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.balancer import plans
from nasclustergui.subsystems.balancer.dialogs.servers import ServersField
from nasclustergui.subsystems.balancer.edits import read_spec
from nasclustergui.subsystems.balancer.manager import BalancerManager
from nasclustergui.subsystems.balancer.model import BalancerState, Certificate
from nasclustergui.subsystems.balancer.presets import preset
from nasclustergui.subsystems.balancer.specs import BalancerSpec
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.parts import Field, Label, as_widget, button, col, combo, side_by_side, stretched

_CUSTOM = "custom"
_DEFAULT_PORT = "8080"  # default port for servers


class BalancerDialog(FormDialog):
    """Edit the load balancer called `name`, or create one if `name` is "".

    Raises NasError if its section cannot be read.
    """

    def __init__(
        self,
        state: BalancerState,
        profile: Profile,
        parent: QWidget,
        name: str = "",
        reader: BackgroundReader[BalancerManager] | None = None,
    ) -> None:
        title = _("Edit load balancer {name}").format(name=name) if name else _("Create load balancer")
        description = _(
            "A section of haproxy.cfg, identical on all HAProxy nodes. Nothing changes until you run the plan."
        )
        super().__init__(title=title, description=description, profile=profile, size=QSize(900, 760), parent=parent)
        self._state = state
        self._profile = profile
        self._name = name
        self._filling = True  # Suppresses `refresh` while the form is being filled.
        self._reader = reader or BackgroundReader()
        self._certificates: dict[str, tuple[Certificate, ...]] = {}  # by path; only those read so far
        self._spec = read_spec(plans.require_common_config(state), name) if name else None
        self._make_editors()
        self._build_layout()
        typing_paused = single_shot_timer(self, 300, self._read_certificate)
        self.text_edits["certificate"].textChanged.connect(lambda _text: typing_paused.start())
        if self._spec is not None:
            self._fill_form(self._spec)
            return
        self.preset_combo.currentIndexChanged.connect(self._apply_preset)
        existing_names = {balancer.name for balancer in state.balancers}
        unused_presets = (
            index
            for index in range(self.preset_combo.count())
            if self._preset(self.preset_combo.itemData(index))[0].name not in existing_names
        )
        self.preset_combo.setCurrentIndex(next(unused_presets))
        self._apply_preset()

    def _make_editors(self) -> None:
        kinds = {"web": _("Web interface"), "api": _("API"), "smb": _("SMB shares"), "nfs": _("NFS shares")}
        self.preset_combo = combo([*((text, kind) for kind, text in kinds.items()), (_("Custom"), _CUSTOM)])
        frontends = dict.fromkeys(
            item.frontend for item in self._state.balancers if item.mode == "http" and item.frontend
        )
        self.combos = {
            "mode": combo([(_("HTTP"), "http"), (_("TCP"), "tcp")]),
            "frontend": combo([(_("None (own address)"), ""), *((frontend, frontend) for frontend in frontends)]),
            "balance": combo(
                [(_("Round robin"), ""), (_("Least connections"), "leastconn"), (_("Source hash"), "source")]
            ),
            "sticky": combo([(_("No"), ""), (_("By cookie"), "cookie"), (_("By source address"), "source")]),
        }
        names = ("name", "binds", "path", "check", "expect", "certificate", "timeouts")
        self.text_edits = {name: QLineEdit() for name in names}
        self.redirect = QCheckBox(_("Redirect http to https"))
        self.servers = ServersField(self._profile, self.revalidate_on_change)
        self.notes = Label("", "caption", "text_secondary", wrap=True)

    def _build_layout(self) -> None:
        labels = {
            "name": (_("Name"), ""),
            "binds": (_("Listen addresses"), _("Address and port; separate several with commas")),
            "mode": (_("Mode"), ""),
            "balance": (_("Algorithm"), ""),
            "sticky": (_("Sticky sessions"), ""),
            "check": (_("Health check"), _("An HTTP path, “tcp”, or empty")),
            "expect": (_("Expected status"), _("For example 200-399")),
            "timeouts": (_("Timeouts"), _("For example client 1m, server 1m")),
            "frontend": (_("Shared frontend"), ""),
            "path": (_("Path prefix"), _("For example /api")),
            "certificate": (_("TLS certificate"), _("A PEM file on the HAProxy nodes")),
        }
        editors = {**self.text_edits, **self.combos}
        fields = {name: self.add_field(name, title, editors[name], hint) for name, (title, hint) in labels.items()}
        lines = (("mode", "balance", "sticky"), ("check", "expect", "timeouts"), ("frontend", "path", "certificate"))
        self.advanced_box = as_widget(
            col(*(side_by_side(*(fields[name] for name in line)) for line in lines), self.redirect, gap=10)
        )
        self.advanced_box.hide()
        advanced_button = button(
            _("All settings"), "quiet", "sliders-horizontal", small=True, on_click=self._toggle_advanced
        )
        self.revalidate_on_change(self.redirect)
        preset_field = () if self._name else (Field(_("Preset"), self.preset_combo),)
        first_row = side_by_side(*preset_field, fields["name"], fields["binds"])
        self.build_layout(first_row, self.notes, self.advanced_box, stretched(self.servers), buttons=[advanced_button])

    def _toggle_advanced(self) -> None:
        self.advanced_box.setVisible(self.advanced_box.isHidden())

    # ---- Converting between form and spec

    def _apply_preset(self) -> None:
        kind = self.preset_combo.currentData()
        spec, notes = self._preset(kind)
        self.notes.set_text(" ".join(notes))
        self.notes.setVisible(bool(notes))
        self.advanced_box.setVisible(kind == _CUSTOM or not self.advanced_box.isHidden())
        self._fill_form(spec)

    def _preset(self, kind: str) -> tuple[BalancerSpec, tuple[str, ...]]:
        if kind == _CUSTOM:
            return BalancerSpec("", redispatch=True), ()
        address = next((item for virtual in self._state.virtual_ips for item in virtual.addresses), "")
        return preset(kind, self._profile, address.partition("/")[0], self._state)

    def _fill_form(self, spec: BalancerSpec) -> None:
        self._filling = True
        self._spec = spec
        for name, edit in self.text_edits.items():
            edit.setText(_format_value(getattr(spec, name)))
        for name, choice in self.combos.items():
            _select_value(choice, getattr(spec, name))
        self.redirect.setChecked(spec.redirect)
        ports = (server.address.rpartition(":")[2] for server in spec.servers)
        self.servers.set_servers(spec.servers, next(ports, _DEFAULT_PORT))
        self._filling = False
        self.refresh()

    def spec(self) -> BalancerSpec:
        """Return the form's spec. Disabled fields count as empty."""
        typed: dict[str, Any] = {name: self._field_text(name) for name in self.text_edits}
        binds = _split_list(typed.pop("binds"))
        timeouts = _split_list(typed.pop("timeouts"), ",")
        return replace(
            self._spec or BalancerSpec(""),
            **typed,
            **{name: self._combo_value(name) for name in self.combos},
            binds=binds,
            timeouts=tuple(_parse_timeout(item) for item in timeouts),
            redirect=self.redirect.isEnabled() and self.redirect.isChecked(),
            servers=self.servers.servers(),
        )

    def _combo_value(self, name: str) -> Any:
        return self.combos[name].currentData() if self.fields[name].isEnabledTo(self) else ""

    def _field_text(self, name: str) -> str:
        return self.text_edits[name].text().strip() if self.fields[name].isEnabledTo(self) else ""

    # ---- Planning

    def refresh(self) -> None:
        """Disable the fields that do not apply."""
        if self._filling:
            return
        http = self.combos["mode"].currentData() == "http"
        shared = http and bool(self.combos["frontend"].currentData())
        enabled_fields = {"frontend": http, "path": http and shared, "binds": not shared, "certificate": not shared}
        for name, applies in enabled_fields.items():
            self.fields[name].setEnabled(applies)
        self.redirect.setEnabled(http and not shared)
        super().refresh()

    def _read_certificate(self) -> None:
        """Read the certificate's expiry date for the plan's warning. HAProxy's own check reports an
        unreadable file.
        """
        path = self._field_text("certificate")

        def store_certificates(certificates: tuple[Certificate, ...]) -> None:
            self._certificates[path] = certificates
            self.refresh()

        if path.startswith("/"):
            self._reader.read(
                self,
                lambda manager, job: manager.read_certificates([path], job),
                store_certificates,
                lambda _error: store_certificates(()),
            )

    def make_plan(self) -> Plan:
        spec = self.spec()
        certificates = self._certificates.get(spec.certificate, ())
        if self._name:
            return plans.plan_change(self._state, self._name, spec, self._profile.name, certificates)
        return plans.plan_create(self._state, spec, self._profile.name, certificates)


def _select_value(choice: QComboBox, value: str) -> None:
    """Select a value, adding it first if it is not in the list (a custom algorithm, for example)."""
    if choice.findData(value) < 0:
        choice.addItem(value, value)
    choice.setCurrentIndex(choice.findData(value))


def _format_value(value: str | tuple[str | tuple[str, str], ...]) -> str:
    """Format a value as it is typed: "10.0.0.100:80, :8080" or "client 1m, server 1m"."""
    if isinstance(value, str):
        return value
    return ", ".join(item if isinstance(item, str) else " ".join(item) for item in value)


def _split_list(text: str, separator: str = r"[,\s]") -> tuple[str, ...]:
    return tuple(part.strip() for part in re.split(separator, text) if part.strip())


def _parse_timeout(text: str) -> tuple[str, str]:
    name, _blank, value = text.partition(" ")
    if not value:
        raise InvalidInput(_("Enter each timeout as a name and a duration, for example “client 1m”."), field="timeouts")
    return name, value.strip()
