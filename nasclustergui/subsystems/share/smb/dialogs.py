"""The dialogs that create and edit a share."""

from contextlib import suppress
from dataclasses import replace
from functools import partial
from typing import Any

from PySide6.QtCore import QSize, Qt
from PySide6.QtWidgets import QCheckBox, QHBoxLayout, QLineEdit, QSpinBox, QWidget

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Plan
from nasclustergui.core.share_volume import VolumeFeature
from nasclustergui.core.units import parse_size
from nasclustergui.subsystem.quotas import VolumeQuotas
from nasclustergui.subsystems.share.config.accounts import smb_groups, smb_users
from nasclustergui.subsystems.share.config.parameters import share_spec
from nasclustergui.subsystems.share.config.validation import parse_size_limit, validate_name
from nasclustergui.subsystems.share.domain.search_dialog import add_domain_search
from nasclustergui.subsystems.share.guards import require_registry_share
from nasclustergui.subsystems.share.home_folders.consequences import shared_limit_warning
from nasclustergui.subsystems.share.home_folders.usage import has_unenforced_homes
from nasclustergui.subsystems.share.model.share_spec import (
    LIMIT_FIELDS,
    MAX_RECYCLE_DAYS,
    SharePurpose,
    ShareSpec,
)
from nasclustergui.subsystems.share.nfs.risk_dialogs import RiskCheckBoxes
from nasclustergui.subsystems.share.size_limits.usage import has_differing_size
from nasclustergui.subsystems.share.smb.folders import read_plain_folders
from nasclustergui.subsystems.share.smb.plans import plan_create_share, plan_edit_share, require_features
from nasclustergui.subsystems.share.smb.presets import preset_spec, purpose_description, purpose_title
from nasclustergui.subsystems.share.smb.protection import ShareProtection, possible_protection
from nasclustergui.subsystems.share.storage.lookup import shareable_volumes, storage_named
from nasclustergui.subsystems.share.table import ShareDialogContext
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.widgets.fields import combo, side_by_side
from nasclustergui.ui.widgets.list_fields import LinesEdit, SuggestionsField
from nasclustergui.ui.widgets.parts import Field, Label, as_widget, col, row

_UNNAMED_FOLDER = "%"  # Stands for the new folder until the share has a name. No share can have this one.


class _ShareForm(FormDialog):
    """The settings of a share. `lists` and `switches` have the editors by the fields of `ShareSpec`."""

    def __init__(self, context: ShareDialogContext, title: str, description: str, spec: ShareSpec) -> None:
        super().__init__(title, description, context.profile, QSize(860, 0), context.parent)
        self._state = context.state
        self._reader = context.reader
        self._quotas: dict[str, VolumeQuotas | NasError] = {}
        self._context = context
        self.risks = RiskCheckBoxes(self)
        self.comment = QLineEdit(spec.comment)
        self.size_limit = QLineEdit(_size_text(spec.size_limit), placeholderText=_("No limit"))
        self.user_limit = QLineEdit(_size_text(spec.user_limit), placeholderText=_("No limit"))
        self.limit_warning = Label("", "body", "text_secondary", wrap=True)
        self._has_user_directories = spec.purpose.has_user_directories
        self.lists = {
            "users": self._account_list("users", _("Users and groups"), _("One per line. If empty, all SMB users.")),
            "readers": self._account_list("readers", _("Read-only users and groups"), _("Write a group as @NAME.")),
            "admins": self._account_list("admins", _("Administrators"), _("They set the permissions.")),
            "networks": LinesEdit(2),
        }
        # By the fields of `ShareSpec`: what protects the files, who has access, and what users see
        self._switch_columns = (
            {
                "recycle_bin": QCheckBox(_("Recycle bin")),
                "flat_recycle_bin": QCheckBox(_("Recycle bin without folders")),
                "audit": QCheckBox(_("Log who deletes or renames files")),
                "snapshots": QCheckBox(_("Scheduled snapshots")),
                "previous_versions": QCheckBox(_("Previous versions from snapshots")),
                "flush_writes": QCheckBox(_("Flush every write")),
                "fast_writes": QCheckBox(_("Fast writes, which a crash can lose")),
            },
            {
                "read_only": QCheckBox(_("Read-only")),
                "guest": QCheckBox(_("Guest access without a password")),
                "common_group": QCheckBox(_("Users can change each other's files")),
                "require_encryption": QCheckBox(_("Require encryption")),
            },
            {
                "hidden": QCheckBox(_("Hidden share")),
                "hide_from_others": QCheckBox(_("List it only for its users")),
                "hide_unreadable": QCheckBox(_("Hide what a user cannot open")),
                "macos": QCheckBox(_("macOS support")),
            },
        )
        self.switches = {name: switch for column in self._switch_columns for name, switch in column.items()}
        for name, editor in self.lists.items():
            editor.set_lines(getattr(spec, name))
        for name, switch in self.switches.items():
            switch.setChecked(getattr(spec, name))
        self.recycle_days = QSpinBox(maximum=MAX_RECYCLE_DAYS)
        self.recycle_days.setSpecialValueText(_("No limit"))
        self.recycle_days.setValue(spec.recycle_days)
        self.recycle_days.setEnabled(spec.recycle_bin)
        self.switches["recycle_bin"].toggled.connect(self.recycle_days.setEnabled)
        self.switches["flat_recycle_bin"].setEnabled(spec.recycle_bin)
        self.switches["recycle_bin"].toggled.connect(self.switches["flat_recycle_bin"].setEnabled)

    def _account_list(self, name: str, title: str, hint: str) -> LinesEdit:
        field = SuggestionsField(title, rows=3, empty_reason=_("No SMB users"), hint=hint)
        field.add_suggestions(*(account.samba_name for account in (*smb_groups(self._state), *smb_users(self._state))))
        add_domain_search(field, self._context, field.append_values)
        self.fields[name] = field
        return field.lines_edit

    def _build_form(self, *leading: QWidget) -> None:
        self.revalidate_on_change(
            *(self.lists[name] for name in ("users", "readers", "admins")), *self.switches.values()
        )
        hint = _("One per line, such as 192.168.1.0/24. If empty, all.")
        columns = (as_widget(col(*column.values(), gap=2)) for column in self._switch_columns)
        self.build_layout(
            *leading,
            self.risks,
            _equal_fields(
                self.add_field("comment", _("Comment"), self.comment),
                self.add_field("user_limit", _("Limit per user, such as 20GB"), self.user_limit),
                self.add_field("size_limit", _("Size limit, such as 500GB"), self.size_limit),
                self.add_field("recycle_days", _("Days in the recycle bin"), self.recycle_days),
            ),
            self.limit_warning,
            side_by_side(*columns),
            side_by_side(self.fields["users"], self.fields["readers"]),
            _equal_fields(
                self.fields["admins"], self.add_field("networks", _("Allowed networks"), self.lists["networks"], hint)
            ),
        )

    def _show_fields_for(self, spec: ShareSpec) -> None:
        self._has_user_directories = spec.purpose.has_user_directories
        self.fields["admins"].setVisible(spec.purpose is SharePurpose.WINDOWS or bool(spec.admins))
        self.fields["user_limit"].setVisible(self._has_user_directories)
        self.switches["common_group"].setEnabled(spec.purpose.allows_common_group or spec.common_group)
        self.refresh()

    def _offer_features_of(self, volume: str) -> None:
        for name, feature in {"fast_writes": VolumeFeature.FAST_WRITES, "snapshots": VolumeFeature.SUBVOLUMES}.items():
            switch = self.switches[name]
            is_offered = self._state.share_volume(volume).supports(feature)
            switch.setVisible(is_offered)
            switch.setChecked(is_offered and switch.isChecked())

    def refresh(self) -> None:
        super().refresh()
        warning = ""
        with suppress(InvalidInput):  # It is shown at its field.
            warning = shared_limit_warning(*self._limits().values())
        self.limit_warning.set_text(join_sentences(_("All users share the size limit."), warning))
        self.limit_warning.setVisible(self._has_user_directories)

    def mark_invalid_field(self, error: NasError | None) -> str:
        self.risks.offer_for_error(error)
        return super().mark_invalid_field(error)

    def _limits(self) -> dict[str, int]:
        per_user = self.user_limit.text() if self._has_user_directories else ""
        return {
            "size_limit": parse_size_limit(self.size_limit.text()),
            "user_limit": parse_size_limit(per_user, "user_limit"),
        }

    def _require_quotas(self, volume: str) -> VolumeQuotas:
        """Return the volume's quotas. They are read when first needed, and until then the form is invalid."""
        if volume not in self._quotas:
            self._quotas[volume] = InvalidInput(_("Reading quotas…"))
            store = partial(self._store_quotas, volume)
            self._reader.read(self, lambda manager, job: manager.cluster.read_volume_quotas(volume, job), store, store)
        quotas = self._quotas[volume]
        if isinstance(quotas, NasError):
            raise InvalidInput(quotas.message_with_hint)
        return quotas

    def _store_quotas(self, volume: str, quotas: VolumeQuotas | NasError) -> None:
        self._quotas[volume] = quotas
        self.refresh()

    def _settings(self) -> dict[str, Any]:
        return {
            "comment": self.comment.text().strip(),
            **self._limits(),
            "recycle_days": self.recycle_days.value() if self.switches["recycle_bin"].isChecked() else 0,
            **{name: tuple(editor.lines()) for name, editor in self.lists.items()},
            **{name: switch.isChecked() for name, switch in self.switches.items()},
            "flat_recycle_bin": all(self.switches[name].isChecked() for name in ("recycle_bin", "flat_recycle_bin")),
        }


def _equal_fields(*fields: Field) -> QHBoxLayout:
    """Like `side_by_side`, but a hidden field leaves its room to the others."""
    layout = row(gap=14)
    for field in fields:
        layout.addWidget(field, 1, Qt.AlignmentFlag.AlignTop)
    return layout


def _size_text(size: int) -> str:
    """Format a limit so that it is parsed back exactly."""
    for exponent, unit in ((40, "TB"), (30, "GB"), (20, "MB")):
        if size and float(number := f"{size / 2**exponent:g}") >= 1 and parse_size(number + unit) == size:
            return number + unit
    return str(size or "")


class CreateShareDialog(_ShareForm):
    def __init__(self, context: ShareDialogContext, *, volume: str = "") -> None:
        super().__init__(
            context,
            _("Create share"),
            _("If a node fails, another one serves the share."),
            ShareSpec(name="", volume=""),
        )
        self._plain_folders: dict[str, frozenset[str]] = {}
        self._suggested = ShareProtection()
        self.name = QLineEdit()
        self.volume = combo((context.state.share_volume(name).label, name) for name in shareable_volumes(context.state))
        if volume:
            self.volume.setCurrentIndex(self.volume.findData(volume))
        self.purpose = combo(
            (f"{purpose_title(item)}: {purpose_description(item)}", item.value) for item in SharePurpose
        )
        self.directory = QLineEdit()
        self.name.textChanged.connect(self.directory.setPlaceholderText)
        location = side_by_side(
            self.add_field("name", _("Name"), self.name),
            self.add_field("volume", _("Volume"), self.volume),
            self.add_field("directory", _("Directory"), self.directory, _("/ shares the whole volume.")),
        )
        self._build_form(self.add_field("purpose", _("Purpose"), self.purpose), as_widget(location))
        self.purpose.currentIndexChanged.connect(self._apply_preset)
        self._apply_preset()
        self.volume.currentIndexChanged.connect(self._on_volume_changed)
        self._on_volume_changed()
        for editor in (self.name, self.directory):
            editor.textChanged.connect(self._suggest_protection)
        self.name.setFocus()

    def _preset(self) -> ShareSpec:
        return preset_spec(
            self._state, SharePurpose(self.purpose.currentData()), volume=self.volume.currentData() or ""
        )

    def _apply_preset(self) -> None:
        preset = self._preset()
        for name in ("read_only", "common_group", "macos", "audit", "hide_from_others"):
            self.switches[name].setChecked(getattr(preset, name))
        self.lists["admins"].set_lines(())
        self._suggest_protection()
        self._show_fields_for(preset)

    def _on_volume_changed(self) -> None:
        volume = self._preset().volume
        self._offer_features_of(volume)
        if self._state.share_volume(volume).supports(VolumeFeature.SUBVOLUMES) and volume not in self._plain_folders:
            state = self._state
            self._reader.read(
                self,
                lambda manager, job: read_plain_folders(manager.nodes, state, volume, job),
                partial(self._store_plain_folders, volume),
                lambda _error: None,  # The plan then stops at such a folder, before it stores the share.
            )
        self._suggest_protection()

    def _store_plain_folders(self, volume: str, folders: frozenset[str]) -> None:
        self._plain_folders[volume] = folders
        self._suggest_protection()

    def _suggest_protection(self) -> None:
        """Follow the purpose and the location. The user's choice stays as long as the suggestion for it does."""
        directory = self.directory.text().strip() or self.name.text().strip() or _UNNAMED_FOLDER
        spec = replace(self._preset(), directory=directory)
        suggested = possible_protection(self._state, spec, self._plain_folders.get(spec.volume, ()))
        if not self._state.share_volume(spec.volume).supports(VolumeFeature.SUBVOLUMES):
            suggested = suggested._replace(previous_versions=False)
        earlier, self._suggested = self._suggested, suggested
        for name in ("snapshots", "previous_versions", "recycle_bin"):
            if getattr(suggested, name) != getattr(earlier, name):
                self.switches[name].setChecked(getattr(suggested, name))
        if suggested.recycle_days != earlier.recycle_days:
            self.recycle_days.setValue(suggested.recycle_days)

    def make_plan(self) -> Plan:
        name = self.name.text().strip()
        validate_name(name)
        spec = replace(self._preset(), name=name, directory=self.directory.text().strip() or name, **self._settings())
        storage = storage_named(self._state, spec.volume)
        require_features(storage, spec)
        needs_quotas = spec.has_limit and storage.share_volume.supports(VolumeFeature.QUOTAS)
        quotas = self._require_quotas(spec.volume) if needs_quotas else None
        return plan_create_share(self._state, spec, self._cluster_name, quotas, accepted=self.risks.accepted())


class EditShareDialog(_ShareForm):
    def __init__(self, context: ShareDialogContext, name: str) -> None:
        share = require_registry_share(context.state, name)
        spec = share_spec(share)
        title = _("Change share {name}").format(name=name)
        super().__init__(context, title, _("Parameters that are not shown here are kept."), spec)
        self._name = name
        self._initial = self._settings()
        if has_differing_size(context.state, share):  # The limit is then set again, even if it is left as it is.
            self._initial["size_limit"] = None
        if has_unenforced_homes(context.state, share):
            self._initial["user_limit"] = None
        self._volume = share.share_volume
        self._build_form()
        self._offer_features_of(share.volume)
        self._show_fields_for(spec)

    def make_plan(self) -> Plan:
        changes = {name: value for name, value in self._settings().items() if value != self._initial[name]}
        needs_quotas = changes.keys() & LIMIT_FIELDS and self._volume.supports(VolumeFeature.QUOTAS)
        quotas = self._require_quotas(self._volume.name) if needs_quotas else None
        return plan_edit_share(
            self._state, self._name, changes, self._cluster_name, quotas, accepted=self.risks.accepted()
        )
