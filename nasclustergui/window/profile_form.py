"""The form for a cluster profile, with one section for each service. It is validated as the user types."""

from collections import Counter
from collections.abc import Collection
from dataclasses import replace
from typing import NamedTuple

from PySide6.QtCore import QRectF, Qt, Signal
from PySide6.QtGui import QColor, QIcon, QPainter, QPixmap
from PySide6.QtWidgets import QCheckBox, QComboBox, QLineEdit, QSpinBox, QStackedWidget, QWidget

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Environment, Profile, ServerKind, SshDefaults
from nasclustergui.registry import profile_form_part_classes, registry_entries
from nasclustergui.ui.pages.profile_part import ProfileFormSection
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.environment import EnvironmentStripe, environment_color, environment_tag
from nasclustergui.ui.widgets.list_fields import FilesField, PathField
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    BackgroundWidget,
    ElidedLabel,
    Field,
    Label,
    Panel,
    as_widget,
    clear_layout,
    col,
    combo,
    row,
    side_by_side,
    stretched,
)
from nasclustergui.ui.widgets.scrolling import FormScrollArea
from nasclustergui.ui.widgets.sidebar import PageEntry
from nasclustergui.window.profile_form_nodes import MissingValue, NodesForm, form_problems
from nasclustergui.window.profile_form_sections import SectionList
from nasclustergui.window.profile_form_server import ServerForm

# Each has a contrast of at least 4.5:1 with white text, and none is a status colour.
STRIPE_COLOURS = ("#1E4E8C", "#4338CA", "#0E7490", "#4D7C0F", "#7C4A1E", "#9D174D", "#374151")
_CONFIG_DEFAULT = "usual"
_CONFIG_NONE = "none"
_CONFIG_CUSTOM = "other"
_CLUSTER_SECTION = "cluster"


def _swatch(color: QColor) -> QIcon:
    side = theme.px(16)
    pixmap = QPixmap(side * 2, side * 2)
    pixmap.setDevicePixelRatio(2.0)
    pixmap.fill(Qt.GlobalColor.transparent)
    painter = QPainter(pixmap)
    theme.draw_round_rect(painter, QRectF(0, 0, side, side), 4, color)
    painter.end()
    return QIcon(pixmap)


class ColourChoice(QComboBox):
    """Selects the colour of the environment stripe: the environment's default, a preset, or a custom "#RRGGBB"."""

    def __init__(self) -> None:
        super().__init__()
        self.addItem(_swatch(environment_color(Environment.PROD)), _("Environment default"), "")
        labels = (_("Navy"), _("Indigo"), _("Cyan"), _("Olive"), _("Brown"), _("Berry"), _("Graphite"))
        for colour, text in zip(STRIPE_COLOURS, labels, strict=True):
            self.addItem(_swatch(QColor(colour)), text, colour)

    def set_colour(self, colour: str) -> None:
        """Select a colour, adding it to the list if necessary."""
        index = next((n for n in range(self.count()) if str(self.itemData(n)).casefold() == colour.casefold()), -1)
        if index < 0:
            self.addItem(_swatch(QColor(colour)), colour, colour)
            index = self.count() - 1
        self.setCurrentIndex(index)


class StripePreview(Panel):
    """A preview of the cluster's environment stripe and tag."""

    def __init__(self) -> None:
        super().__init__(fill="inset", radius=8)
        self._stripe = EnvironmentStripe()
        self._tag = row()
        self._name = ElidedLabel("", "medium")
        labels = row(self._tag, self._name, FLEXIBLE_SPACE, gap=10, margins=(12, 6, 12, 8))
        self.setLayout(col(self._stripe, stretched(labels), gap=0, margins=(1, 1, 1, 0)))

    def show_cluster(self, name: str, environment: Environment, colour: str) -> None:
        self._stripe.set_cluster(environment, colour)
        clear_layout(self._tag)
        self._tag.addWidget(environment_tag(environment, colour))
        self._name.set_text(name or _("Cluster name"))
        self._name.set_color_role("text" if name else "text_muted")


class ClusterForm(ProfileFormSection):
    """The fields for name, environment, colour, location, GlusterFS and read-only mode."""

    def __init__(self) -> None:
        super().__init__()
        self.name = QLineEdit()
        self.location = QLineEdit()
        self.colour = ColourChoice()
        labels = (_("PROD (production)"), _("TEST (outages allowed)"), _("LAB (disposable)"))
        self.environment = combo(zip(labels, (Environment.PROD, Environment.TEST, Environment.LAB), strict=True))
        self.read_only = QCheckBox(_("Read-only (reject all changes)"))
        self.gluster = QCheckBox(_("Uses GlusterFS"))
        self.gluster.setChecked(True)
        self.preview = StripePreview()
        self.fields = {
            "name": Field(_("Name"), self.name),
            "environment": Field(_("Environment"), self.environment),
            "colour": Field(_("Banner colour"), self.colour),
            "location": Field(_("Location"), self.location),
        }
        name, environment, colour, location = (col(field, FLEXIBLE_SPACE) for field in self.fields.values())
        first = row(
            stretched(name, factor=5),
            stretched(environment, factor=5),
            stretched(colour, factor=4),
            stretched(location, factor=4),
            gap=14,
        )
        switches = col(self.gluster, self.read_only, gap=0)
        self.setLayout(col(first, row(stretched(self.preview), switches, gap=16), gap=12))
        for edit in (self.name, self.location):
            edit.textChanged.connect(self._on_edited)
        for box in (self.environment, self.colour):
            box.currentIndexChanged.connect(self._on_edited)
        self.gluster.toggled.connect(self._on_edited)
        self.read_only.toggled.connect(self._on_edited)
        self._on_edited()

    def set_profile(self, profile: Profile) -> None:
        self.name.setText(profile.name)
        self.location.setText(profile.location)
        self.environment.setCurrentIndex(self.environment.findData(profile.environment))
        self.colour.set_colour(profile.colour)
        self.gluster.setChecked(profile.gluster)
        self.read_only.setChecked(profile.read_only)

    def apply_to(self, profile: Profile) -> Profile:
        return replace(
            profile,
            name=self.name.text().strip(),
            environment=Environment(self.environment.currentData()),
            colour=self.colour.currentData(),
            gluster=self.gluster.isChecked(),
            read_only=self.read_only.isChecked(),
            location=self.location.text().strip(),
        )

    def _on_edited(self) -> None:
        entered = self.apply_to(Profile(name="", nodes=()))
        # the default entry shows the environment's colour
        self.colour.setItemIcon(0, _swatch(environment_color(entered.environment)))
        self.preview.show_cluster(entered.name, entered.environment, entered.colour)
        self.edited.emit()


class SshLoginForm(ProfileFormSection):
    """The SSH defaults: user, port, keys, known hosts, configuration file and agent."""

    def __init__(self) -> None:
        super().__init__()
        self.user = QLineEdit()
        self.port = QSpinBox()
        self.user.setPlaceholderText("root")
        self.port.setRange(0, 65535)
        self.port.setSpecialValueText(_("22, or as configured"))
        self.keys = FilesField(
            _("Private keys"),
            _("Select a private key"),
            _("One path per line. If empty, the default keys in ~/.ssh are used."),
        )
        self.known_hosts = PathField(
            _("Known hosts"),
            _("Select a known_hosts file"),
            _("If empty, ~/.ssh/known_hosts and the application's own file are used."),
        )
        self.config = PathField(_("Configuration file"), _("Select an SSH configuration file"))
        uses = (
            (_("Use ~/.ssh/config"), _CONFIG_DEFAULT),
            (_("Use no configuration"), _CONFIG_NONE),
            (_("Use another file"), _CONFIG_CUSTOM),
        )
        self.config_choice = combo(uses)
        self.agent = QCheckBox(_("Use keys from the SSH agent"))
        self.agent.setChecked(True)
        self.fields = {
            "ssh.user": Field(_("User"), self.user),
            "ssh.port": Field(_("Port"), self.port),
            "ssh.identity_files": self.keys,
            "ssh.known_hosts": self.known_hosts,
            "ssh.config": self.config,
        }
        login = side_by_side(self.fields["ssh.user"], self.fields["ssh.port"])
        files = (Field(_("SSH configuration"), self.config_choice), self.config, self.known_hosts)
        self.setLayout(col(Label(_("Login"), "heading"), login, self.keys, self.agent, *files, FLEXIBLE_SPACE, gap=12))
        for edit in (self.user, self.keys.lines_edit, self.known_hosts.edit, self.config.edit):
            edit.textChanged.connect(self._on_edited)
        for signal in (self.port.valueChanged, self.config_choice.currentIndexChanged, self.agent.toggled):
            signal.connect(self._on_edited)
        self._on_edited()

    def set_profile(self, profile: Profile) -> None:
        ssh = profile.ssh
        self.user.setText(ssh.user)
        self.port.setValue(ssh.port)
        self.keys.lines_edit.set_lines(ssh.identity_files)
        self.known_hosts.edit.setText(ssh.known_hosts)
        # in the profile, None stands for ~/.ssh/config and "" for no configuration file
        use = {None: _CONFIG_DEFAULT, "": _CONFIG_NONE}.get(ssh.config, _CONFIG_CUSTOM)
        self.config_choice.setCurrentIndex(self.config_choice.findData(use))
        self.config.edit.setText(ssh.config or "")
        self.agent.setChecked(ssh.agent)

    def apply_to(self, profile: Profile) -> Profile:
        use = self.config_choice.currentData()
        custom_file = self.config.edit.text().strip() or None
        config = {_CONFIG_DEFAULT: None, _CONFIG_CUSTOM: custom_file, _CONFIG_NONE: ""}[use]
        ssh = SshDefaults(
            user=self.user.text().strip(),
            port=self.port.value(),
            identity_files=self.keys.lines_edit.lines(),
            known_hosts=self.known_hosts.edit.text().strip(),
            config=config,
            agent=self.agent.isChecked(),
        )
        return replace(profile, ssh=ssh)

    def _on_edited(self) -> None:
        self.config.setVisible(self.config_choice.currentData() == _CONFIG_CUSTOM)
        self.edited.emit()


class _Section(NamedTuple):
    entry: PageEntry
    parts: tuple[ProfileFormSection, ...]


class ProfileForm(QWidget):
    """The complete profile form.

    Signals:
        edited: Something has changed, and `problems` is up to date.

    Attributes:
        service_forms: The form parts of the subsystems.
        problems: What prevents saving, in the order of the form.
    """

    edited = Signal()

    def __init__(self) -> None:
        super().__init__()
        self.cluster_form = ClusterForm()
        self.nodes_form = NodesForm()
        self.login = SshLoginForm()
        self.service_forms: tuple[ProfileFormSection, ...] = tuple(part() for part in profile_form_part_classes())
        self.servers = tuple(ServerForm(kind) for kind in ServerKind)
        self.problems: tuple[InvalidInput, ...] = ()
        self._taken_names: frozenset[str] = frozenset()
        self._base_profile = Profile(name="", nodes=())  # provides the settings that have no field
        self._sections = self._create_sections()
        self._parts = tuple(part for section in self._sections for part in section.parts)
        self._lay_out()
        for part in self._parts:
            part.edited.connect(self._validate)
        self._validate()

    def _create_sections(self) -> list[_Section]:
        sections = [
            _Section(PageEntry(_CLUSTER_SECTION, "server", _("Name and nodes")), (self.cluster_form, self.nodes_form)),
            _Section(PageEntry("ssh", "key-round", _("Login")), (self.login,)),
            _Section(PageEntry("", title=_("Services")), ()),
        ]
        entries = (entry for entry in registry_entries() if entry.profile)
        for entry, part in zip(entries, self.service_forms, strict=True):
            sections.append(_Section(PageEntry(entry.subsystem_id, entry.icon, entry.title), (part,)))
        for kind, server in zip(ServerKind, self.servers, strict=True):
            icon = "scroll-text" if kind is ServerKind.LOKI else "chart-line"
            sections.append(_Section(PageEntry(kind.value, icon, kind.capitalize()), (server,)))
        return sections

    def _lay_out(self) -> None:
        self.section_list = SectionList([section.entry for section in self._sections])
        stack = QStackedWidget()
        pages: dict[str, QWidget] = {}
        for entry, parts in self._sections:
            if parts:
                content = col(*parts[:-1], stretched(parts[-1]), gap=16, margins=(24, 16, 24, 16))
                pages[entry.id] = FormScrollArea(as_widget(content))
                stack.addWidget(pages[entry.id])
        self.section_list.selected.connect(lambda section_id: stack.setCurrentWidget(pages[section_id]))
        self.section_list.select(_CLUSTER_SECTION)
        self.navigation_layout = col(self.section_list, margins=(0, 10, 0, 10))
        self.setLayout(row(BackgroundWidget("inset", self.navigation_layout), stretched(stack), gap=0))

    def set_taken_names(self, names: Collection[str]) -> None:
        """Set the names that other clusters already use."""
        self._taken_names = frozenset(names)
        self._validate()

    def set_profile(self, profile: Profile) -> None:
        self._base_profile = profile
        for part in self._parts:
            part.set_profile(profile)

    def profile(self) -> Profile:
        """Return the profile in the form, even if it is invalid."""
        profile = self._base_profile
        for part in self._parts:
            profile = part.apply_to(profile)
        return profile

    def first_problem(self) -> str:
        """Return the message of the first problem that prevents saving, or ""."""
        return self.problems[0].message_with_hint if self.problems else ""

    def _validate(self) -> None:
        self.problems = form_problems(self.profile(), self._taken_names)
        messages: dict[str, str] = {}
        for problem in self.problems:
            if not isinstance(problem, MissingValue):
                messages.setdefault(problem.field, problem.message_with_hint)
        for name, field in (pair for part in self._parts for pair in part.fields.items()):
            field.set_error_text(messages.get(name, ""))
        self.nodes_form.show_problems(self.problems)
        problem_counts = Counter(self._section_of(field_name) for field_name in messages)
        for section in self._sections:
            self.section_list.set_problem_count(section.entry.id, problem_counts[section.entry.id])
        self.edited.emit()

    def _section_of(self, field_name: str) -> str:
        """Return the ID of the section with this field. The cells of the node table are not among the fields."""
        owners = (section for section in self._sections if any(field_name in part.fields for part in section.parts))
        return next((section.entry.id for section in owners), _CLUSTER_SECTION)
