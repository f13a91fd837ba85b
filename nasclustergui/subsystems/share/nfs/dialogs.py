"""The dialogs that set up NFS, and that create or edit an export."""

from dataclasses import asdict

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QLineEdit, QSpinBox

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.share_volume import VolumeFeature
from nasclustergui.subsystems.share.dialogs import FactsForm
from nasclustergui.subsystems.share.model.nfs import GANESHA_NOBODY, NfsExport, Squash
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.columns import squash_labels
from nasclustergui.subsystems.share.nfs.directory import EVERYONE, plan_set_export_owner
from nasclustergui.subsystems.share.nfs.facts import NfsSetupFacts, read_setup_facts
from nasclustergui.subsystems.share.nfs.plans import plan_change_export, plan_create_export
from nasclustergui.subsystems.share.nfs.risk_dialogs import RiskCheckBoxes
from nasclustergui.subsystems.share.nfs.servers import require_config
from nasclustergui.subsystems.share.nfs.setup import plan_setup_nfs
from nasclustergui.subsystems.share.nfs.validation import MAX_ID, split_clients
from nasclustergui.subsystems.share.storage.lookup import shareable_volumes
from nasclustergui.subsystems.share.table import ShareDialogContext
from nasclustergui.ui.plans.state_form import StateForm
from nasclustergui.ui.widgets.parts import combo, side_by_side

_EXPORT_SIZE = QSize(680, 620)
_OWNER_SIZE = QSize(560, 380)
_VERSIONS = ((4,), (3, 4), (3,))


class NfsSetupDialog(FactsForm[NfsSetupFacts]):
    def __init__(self, context: ShareDialogContext) -> None:
        description = _("NFS-Ganesha runs on every CTDB node, and clients mount from the floating addresses.")
        super().__init__(context, _("Set up NFS"), description)
        self.build_form()
        self.read_facts(lambda cluster, job: read_setup_facts(cluster, context.state, job))

    def make_plan(self) -> Plan:
        return plan_setup_nfs(self._state, self.require_facts(), self._cluster_name)


def _id_editor(number: int) -> QSpinBox:
    """`GANESHA_NOBODY` is too large for a spin box, so 0 stands for it."""
    if number == GANESHA_NOBODY:
        editor = QSpinBox(maximum=MAX_ID)
        editor.setSpecialValueText(str(number))
        return editor
    return QSpinBox(minimum=1, maximum=MAX_ID, value=number)


def _owner_hint() -> str:
    return _("UID:GID as on the clients, or “everyone”")


class ExportOwnerDialog(StateForm[ShareState]):
    def __init__(self, context: ShareDialogContext, name: str) -> None:
        self._name = require_config(context.state).require_export(name).name
        title = _("Set the owner of export {name}").format(name=self._name)
        super().__init__(context, title, _("Choose who may write to the export's top directory."), _OWNER_SIZE)
        self.owner = QLineEdit(EVERYONE)
        self.build_form(self.add_field("owner", _("Owner"), self.owner, _owner_hint()))

    def make_plan(self) -> Plan:
        return plan_set_export_owner(self._state, self._name, self.owner.text().strip(), self._cluster_name)


class NfsExportDialog(StateForm[ShareState]):
    """Edits the export `name`, or creates one."""

    def __init__(self, context: ShareDialogContext, name: str = "") -> None:
        config = require_config(context.state)
        export = config.require_export(name) if name else NfsExport(name="", volume="")
        title = _("Change export {name}").format(name=export.name) if name else _("Create export")
        description = _("Only the listed clients have access. Squashed users act as the anonymous user.")
        super().__init__(context, title, description, _EXPORT_SIZE)
        self._initial = export
        self.risks = RiskCheckBoxes(self)
        self.name = QLineEdit(export.name)
        volumes = sorted(
            shareable_volumes(context.state), key=lambda name: (context.state.share_volume(name).has_holder, name)
        )
        self.volume = combo((volume, volume) for volume in ([export.volume] if name else volumes))
        self.directory = QLineEdit(export.directory)
        for editor in (self.name, self.volume, self.directory):
            editor.setEnabled(not name)
        self.read_write = QLineEdit(", ".join(export.read_write))
        self.read_only = QLineEdit(", ".join(export.read_only))
        self.squash = combo((label, squash.value) for squash, label in squash_labels().items())
        self.squash.setCurrentIndex(self.squash.findData(export.squash.value))
        self.anonymous_uid = _id_editor(export.anonymous_uid)
        self.anonymous_gid = _id_editor(export.anonymous_gid)
        self.versions = combo((", ".join(map(str, versions)), versions) for versions in _VERSIONS)
        self.versions.setCurrentIndex(_VERSIONS.index(export.versions))
        self.owner = QLineEdit(placeholderText=_("Everyone, if the directory is new"))
        self.volume.currentIndexChanged.connect(self._update_placeholder)
        self._update_placeholder()
        self._add_fields()

    def _update_placeholder(self) -> None:
        volume = self._state.share_volume(self.volume.currentData() or "")
        needs_directory = bool(volume.missing_feature_reason(VolumeFeature.WHOLE_VOLUME_EXPORT))
        self.directory.setPlaceholderText("" if needs_directory else _("The whole volume"))

    def _add_fields(self) -> None:
        example = _("For example 192.168.1.0/24, or * for all clients.")
        rows = [
            side_by_side(
                self.add_field("name", _("Name"), self.name),
                self.add_field("volume", _("Volume"), self.volume),
                self.add_field("directory", _("Directory"), self.directory),
            ),
            side_by_side(
                self.add_field("read_write", _("Clients that may write"), self.read_write, example),
                self.add_field("read_only", _("Clients that may only read"), self.read_only),
            ),
            side_by_side(
                self.add_field("versions", _("Versions"), self.versions),
                self.add_field("squash", _("Squash"), self.squash),
                self.add_field("anonymous_uid", _("Anonymous UID"), self.anonymous_uid),
                self.add_field("anonymous_gid", _("Anonymous GID"), self.anonymous_gid),
            ),
        ]
        if not self._initial.name:
            rows.append(side_by_side(self.add_field("owner", _("Owner"), self.owner, _owner_hint())))
        self.build_form(*rows, self.risks)

    def mark_invalid_field(self, error: NasError | None) -> str:
        self.risks.offer_for_error(error)
        return super().mark_invalid_field(error)

    def make_plan(self) -> Plan:
        export = NfsExport(
            name=self.name.text().strip(),
            volume=self.volume.currentData() or "",
            directory=self.directory.text(),
            read_write=split_clients(self.read_write.text()),
            read_only=split_clients(self.read_only.text()),
            squash=Squash(self.squash.currentData()),
            anonymous_uid=self.anonymous_uid.value() or GANESHA_NOBODY,
            anonymous_gid=self.anonymous_gid.value() or GANESHA_NOBODY,
            versions=tuple(self.versions.currentData()),
            id=self._initial.id,
            allows_any_port=self._initial.allows_any_port,
            volume_port=self._initial.volume_port,
        )
        accepted = self.risks.accepted()
        if not self._initial.name:
            return plan_create_export(
                self._state, export, self._cluster_name, self.owner.text().strip(), accepted=accepted
            )
        # Only the edited fields, so that another administrator's changes are kept.
        changes = dict(asdict(export).items() - asdict(self._initial).items())
        return plan_change_export(self._state, export.name, changes, self._cluster_name, accepted=accepted)
