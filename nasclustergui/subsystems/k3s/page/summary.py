"""The summary of an object: why it is not healthy, its facts and its events."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.units import format_day_and_time, format_decimal, format_size
from nasclustergui.subsystems.k3s.model import (
    Container,
    K3sState,
    KubeNode,
    KubeObject,
    KubeService,
    Pod,
    VolumeClaim,
    Workload,
)
from nasclustergui.subsystems.k3s.objects import dependency_paths, kube_object_path
from nasclustergui.subsystems.k3s.page.rows import RowBuilder
from nasclustergui.subsystems.k3s.tables import TableEntry, TableKind, columns_of
from nasclustergui.ui.pages.related_objects import RelatedObjects
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.pages.summary import SummaryCard, SummaryCardGrid
from nasclustergui.ui.tables.columns import ColumnKind
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.facts import Fact
from nasclustergui.ui.widgets.parts import Banner, Panel, col

_MIN_EVENTS_HEIGHT = 160


class ObjectSummary(SummaryCardGrid):
    def __init__(self) -> None:
        self.banner = Banner(DisplayState.WARNING, title="")
        self.overview_card = SummaryCard(_("Overview"))
        self.details_card = SummaryCard(_("Details"))
        self._event_rows = RowBuilder(TableKind.EVENTS)
        self.events = build_table(_("Events of this object"), self._event_rows.columns, flat=True)
        self.events.set_placeholder(_("No events"))
        events_card = Panel(col(self.events, margins=(1, 8, 1, 8)))
        events_card.setMinimumHeight(theme.px(_MIN_EVENTS_HEIGHT))
        self.related = RelatedObjects()
        cards = [self.overview_card, self.details_card]
        super().__init__(cards, above=[self.banner], after=[self.related], below=[events_card])

    def show_entry(self, state: K3sState, entry: TableEntry, listing: TableKind, *, stale: bool) -> None:
        diagnosis = entry.diagnosis
        self.banner.setVisible(bool(diagnosis.explanation))
        banner_state = DisplayState.STALE if stale else diagnosis.display_state
        self.banner.set_message(banner_state, diagnosis.status_label, diagnosis.explanation)
        self.related.show_object(kube_object_path(entry.kube_object.ref), dependency_paths(state, entry.kube_object))
        columns = (column for column in columns_of(listing) if column.kind not in (ColumnKind.NAME, ColumnKind.STATE))
        self.overview_card.show_facts([Fact(column.title, column.text(entry)) for column in columns], stale)
        self.details_card.show_facts(list(detail_facts(state, entry)), stale)
        self.events.update_rows(self._event_rows.build(state, _events_of(state, entry.kube_object), stale))


def _events_of(state: K3sState, item: KubeObject) -> Sequence[KubeObject]:
    subjects = {item.ref}
    if isinstance(item, Workload):
        subjects.update(part.ref for part in (*state.children_of(item), *state.pods_of(item)))
    return [event for event in state.events if event.subject in subjects]


def detail_facts(state: K3sState, entry: TableEntry) -> Iterator[Fact]:
    item = entry.kube_object
    yield Fact(_("Created"), format_day_and_time(item.created_at))
    if item.owner is not None:
        yield Fact(_("Owner"), item.owner.kind_and_name)
    match item:
        case Pod():
            yield Fact(_("Address"), item.address)
            yield from map(_container_fact, item.containers)
            yield from _dependency_facts(state, entry.pods)
        case Workload():
            if item.schedule:
                yield Fact(_("Schedule"), item.schedule)
            if item.update_strategy:
                yield Fact(_("Update strategy"), item.update_strategy)
            yield from _dependency_facts(state, entry.pods)
        case KubeNode():
            yield Fact(_("Address"), ", ".join(item.addresses))
            yield Fact(_("CPU"), format_decimal(item.allocatable_cpu))
            yield Fact(_("Memory"), format_size(item.allocatable_memory))
            yield _names_fact(_("Taints"), [f"{taint.name}:{taint.effect}" for taint in item.taints])
            yield _names_fact(_("Pods"), [pod.ref.full_name for pod in entry.pods])
        case KubeService() if item.selector is not None:
            yield Fact(_("Cluster IP"), item.cluster_ip)
            yield _names_fact(_("Pods"), [pod.name for pod in state.pods_matching(item.namespace, item.selector)])
        case VolumeClaim():
            volume = state.volume_of(item.namespace, item.name)
            yield Fact(_("Reclaim policy"), volume.reclaim_policy if volume else "")
            yield _names_fact(_("Pods"), [pod.name for pod in state.pods_in(item.namespace) if item.name in pod.claims])


def _dependency_facts(state: K3sState, pods: Sequence[Pod]) -> Iterator[Fact]:
    budgets = [budget.name for budget in state.disruption_budgets if any(map(budget.covers, pods))]
    yield _names_fact(_("Volume claims"), [claim for pod in pods for claim in pod.claims])
    yield _names_fact(_("Disruption budget"), budgets)


def _container_fact(container: Container) -> Fact:
    text = container.image
    if container.exit_code is not None:
        last_exit = _("last exit code {code} ({reason})").format(code=container.exit_code, reason=container.exit_reason)
        text = f"{text} · {last_exit}"
    return Fact(_("Container {name}").format(name=container.name), text)


def _names_fact(title: str, names: Sequence[str]) -> Fact:
    return Fact(title, summarize_names(names), tip="\n".join(names))
