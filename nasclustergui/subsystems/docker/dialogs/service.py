"""The service form, with the common settings on the first tab."""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from itertools import groupby

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QLineEdit, QWidget

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.docker.dialogs import DockerDialogContext
from nasclustergui.subsystems.docker.flags import FORM_FLAGS
from nasclustergui.subsystems.docker.model import ServiceSpec, SwarmNode
from nasclustergui.subsystems.docker.placement import ineligibility_reason
from nasclustergui.subsystems.docker.plans.services import plan_change, plan_convert_container, plan_create
from nasclustergui.subsystems.docker.spec import form_values, spec_from_input
from nasclustergui.ui.pages.section import build_tabs
from nasclustergui.ui.plans.form import PlanForm, message_row
from nasclustergui.ui.widgets.list_fields import LinesEdit, SuggestionsField
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Field,
    Label,
    as_widget,
    button,
    col,
    combo,
    row,
    side_by_side,
    stretched,
)
from nasclustergui.ui.widgets.scrolling import FormScrollArea

_FLAGS_WITH_SUGGESTIONS = ("mount", "constraint", "placement-pref", "network", "secret", "config")
_MODE_LABELS = {"replicated": N_("Replicated"), "global": N_("Global (one per node)")}


class ServiceDialog(PlanForm):
    """Edit the service called `name`, or create one if `name` is ""."""

    def __init__(self, context: DockerDialogContext, name: str = "") -> None:
        state = context.state
        title = _("Edit service {name}").format(name=name) if name else _("Create service")
        description = _("Values use the syntax of the docker command line. Nothing changes until you run the plan.")
        super().__init__(
            title=title, description=description, profile=context.profile, size=QSize(900, 780), parent=context.parent
        )
        self._state = state
        self._name = name
        self._filling = True
        self._shared_paths: Mapping[str, Sequence[str]] = {}
        self.suggestion_fields: dict[str, SuggestionsField] = {}
        tabs = defaultdict[str, list[QWidget]](list)
        for (tab, _line), flags in groupby(FORM_FLAGS, lambda flag: FORM_FLAGS[flag].form):
            tabs[_(tab)].append(as_widget(side_by_side(*map(self._make_field, flags))))
        bar, pages = build_tabs(
            _("Settings"), {tab: as_widget(col(*lines, FLEXIBLE_SPACE, gap=10)) for tab, lines in tabs.items()}
        )
        self.mount_warning = Label("", "body", "warn", wrap=True)
        self.notes = col(gap=6)
        self.exclude_button = button(_("Exclude these nodes"), small=True, on_click=self._exclude_nodes)
        self._mount_warning_row = as_widget(row(stretched(self.mount_warning), self.exclude_button))
        self.scroll_area = FormScrollArea(
            as_widget(col(pages, self._mount_warning_row, self.consequences_panel, FLEXIBLE_SPACE, gap=12))
        )
        pages.currentChanged.connect(lambda _index: self.scroll_area.verticalScrollBar().setValue(0))
        self.build_layout(self.notes, bar, stretched(self.scroll_area))
        for docker_object in state.objects:
            if (
                docker_object.kind in self.suggestion_fields
                and not docker_object.is_builtin
                and docker_object.scope == "swarm"
            ):
                self.suggestion_fields[docker_object.kind].add_suggestions(docker_object.name)
        labels = sorted({label for member in state.members for label in member.labels})
        names = (f"node.hostname=={member.hostname}" for member in state.members)
        self.suggestion_fields["constraint"].add_suggestions(
            *(f"node.labels.{name}=={value}" for name, value in labels), *names
        )
        self.suggestion_fields["placement-pref"].add_suggestions(
            *dict.fromkeys(f"spread=node.labels.{name}" for name, _value in labels)
        )
        self.show_spec(state.services_by_name[name].spec if name else ServiceSpec())
        self.fields["image" if name else "name"].editor.setFocus()
        context.reader.read(
            self,
            lambda manager, job: manager.read_gluster_mount_points(job),
            self.suggest_shared_mounts,
            lambda _error: None,
        )

    def _make_field(self, flag: str) -> Field:
        definition = FORM_FLAGS[flag]
        title = ": ".join(filter(None, (_(definition.title), _(definition.subtitle))))
        hint = _("For example {example}")
        hint = hint.format(example=definition.example)
        if " | " in definition.example:  # the example lists all choices
            choices = ((_(_MODE_LABELS.get(word, word)), word) for word in definition.example.split(" | "))
            return self.add_field(flag, title, combo(choices))
        if flag not in _FLAGS_WITH_SUGGESTIONS:
            return self.add_field(flag, title, LinesEdit(3) if definition.is_repeatable else QLineEdit(), hint)
        shared = _("No node has mounted a GlusterFS volume, which would provide the same directories on all nodes.")
        empty_text = shared if flag == "mount" else _("There is nothing to choose from yet.")
        self.fields[flag] = self.suggestion_fields[flag] = SuggestionsField(title, 3, empty_text, hint)
        self.revalidate_on_change(self.fields[flag].editor)
        return self.fields[flag]

    # ---- Suggestions

    def suggest_shared_mounts(self, paths: Mapping[str, Sequence[str]]) -> None:
        """Offer the shared directories as mounts. `paths` maps each one to the nodes that have it mounted."""
        self._shared_paths = paths
        self.suggestion_fields["mount"].add_suggestions(*(f"{path}:{path}" for path in paths))
        self.refresh()

    def _missing_mounts(self) -> dict[str, list[SwarmNode]]:
        """Map each shared directory that the service uses to the eligible nodes on which it is not mounted."""
        eligible = [
            member for member in self._state.members if not ineligibility_reason(self._spec, member, self._state)
        ]
        sources = [f"{source}/" for kind, source in self._spec.used_objects if kind == "bind"]
        used = {
            path: mounted_on
            for path, mounted_on in self._shared_paths.items()
            if any(item.startswith(f"{path}/") for item in sources)
        }
        return {
            path: missing
            for path, mounted_on in used.items()
            if (missing := [item for item in eligible if item.profile_node not in mounted_on])
        }

    def _exclude_nodes(self) -> None:
        members = (member for missing in self._missing_mounts().values() for member in missing)
        self.suggestion_fields["constraint"].append_values(*(f"node.hostname!={member.hostname}" for member in members))

    # ---- Converting between form and plan

    def show_spec(self, spec: ServiceSpec) -> None:
        """Fill the form."""
        self._base_spec = spec
        self._spec = spec
        self._filling = True
        for flag, value in form_values(spec).items():
            self.fields[flag].set_value(value)
        self._filling = False
        self.refresh()

    def refresh(self) -> None:
        """Refresh the form, and warn of nodes that lack a shared directory."""
        if self._filling:
            return
        super().refresh()
        self.fields["replicas"].setEnabled("global" not in self.fields["mode"].value())
        text = _("{path} is not mounted on {nodes}: tasks there fail or write to the node's local disk.")
        missing_by_path = {
            path: ", ".join(member.name for member in missing) for path, missing in self._missing_mounts().items()
        }
        self.mount_warning.set_text(
            "\n".join(text.format(path=path, nodes=nodes) for path, nodes in missing_by_path.items())
        )
        self._mount_warning_row.setVisible(bool(missing_by_path))

    def make_plan(self) -> Plan:
        self._spec = spec_from_input({flag: field.value() for flag, field in self.fields.items()}, self._base_spec)
        return self.plan_for(self._spec)

    def plan_for(self, spec: ServiceSpec) -> Plan:
        if self._name:
            return plan_change(self._state, self._name, spec, self._cluster_name)
        return plan_create(self._state, spec, self._cluster_name)


class ConvertContainerDialog(ServiceDialog):
    """Converts a container to a service, starting from the settings that its node reports."""

    def __init__(self, context: DockerDialogContext, node: str, container: str) -> None:
        self._container = (node, container)
        self._not_ready_reason = _("Inspecting the container…")
        super().__init__(context)
        self.title_label.set_text(_("Convert {container} to a service").format(container=container))
        context.reader.read(
            self,
            lambda manager, job: manager.read_container_spec(node, container, job),
            self._show_container,
            self._show_error,
        )

    def _show_container(self, result: tuple[ServiceSpec, tuple[str, ...]]) -> None:
        self._not_ready_reason = ""
        (spec, caveats) = result
        for sentence in caveats:
            self.notes.addWidget(message_row(Severity.WARN, sentence, text="", style="body"))
        self.show_spec(spec)

    def _show_error(self, error: NasError) -> None:
        self._not_ready_reason = error.message_with_hint
        self.refresh()

    def make_plan(self) -> Plan:
        if self._not_ready_reason:
            raise InvalidInput(self._not_ready_reason)
        return super().make_plan()

    def plan_for(self, spec: ServiceSpec) -> Plan:
        return plan_convert_container(self._state, *self._container, spec, self._cluster_name, [*self._shared_paths])
