"""What the search finds on the K3s page: its tabs, its objects and the actions on them."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.i18n import _
from nasclustergui.core.search import SearchItem, SearchKind
from nasclustergui.subsystems.k3s.model import K3sState, Kind, Workload
from nasclustergui.subsystems.k3s.tables import ICONS, tab_titles

_action = partial(SearchItem, kind=SearchKind.ACTION)


def search_items(state: K3sState) -> Iterator[SearchItem]:
    for tab, title in tab_titles().items():
        yield SearchItem(
            title, f"k3s.tab:{tab}", SearchKind.PAGE, "boxes", parent_name="K3s", keywords=f"kubernetes {tab}"
        )
    yield _action(_("Apply manifests…"), "k3s.apply", icon="upload", keywords="kubectl apply manifests yaml")
    yield _action(
        _("Certificates…"), "k3s.certificates", icon="shield-check", parent_name="K3s", keywords="renew expiry"
    )
    yield _action(
        _("Datastore snapshot…"), "k3s.snapshot", icon="camera", parent_name="K3s", keywords="snapshot backup"
    )
    for item in (
        *state.top_level_workloads,
        *state.services,
        *state.ingresses,
        *state.claims,
        *state.config_maps_and_secrets,
        *state.pods,
    ):
        yield SearchItem(
            title=item.name,
            action_id=f"k3s.open:{item.ref.key}",
            kind=SearchKind.OBJECT if isinstance(item, Workload) else SearchKind.SETTING,
            icon=ICONS[item.kind],
            parent_name=item.namespace,
            category=item.kind,
        )
    for workload in state.top_level_workloads:
        yield from _workload_actions(workload)
    for node in state.nodes:
        action = partial(_action, parent_name=node.display_name, category="K3s")
        yield action(_("Drain…"), f"k3s.drain:{node.ref.key}", icon="log-out", keywords="drain evict")
        if node.cordoned:
            yield action(_("Uncordon…"), f"k3s.uncordon:{node.ref.key}", icon="play", keywords="uncordon")
        else:
            yield action(_("Cordon…"), f"k3s.cordon:{node.ref.key}", icon="ban", keywords="cordon")


def _workload_actions(workload: Workload) -> Iterator[SearchItem]:
    key = workload.ref.key
    action = partial(_action, parent_name=workload.ref.full_name, category=workload.kind)
    yield action(_("Logs"), f"k3s.logs:{key}", icon="scroll-text", keywords="logs")
    if workload.kind in (Kind.DEPLOYMENT, Kind.STATEFUL_SET):
        yield action(_("Scale…"), f"k3s.scale:{key}", icon="trending-up", keywords="scale replicas")
    if workload.kind in (Kind.DEPLOYMENT, Kind.STATEFUL_SET, Kind.DAEMON_SET):
        yield action(_("Restart…"), f"k3s.restart:{key}", icon="rotate-cw", keywords="restart rollout")
        yield action(_("Change image…"), f"k3s.image:{key}", icon="pencil", keywords="change set image update")
        yield action(_("Roll back…"), f"k3s.rollback:{key}", icon="undo-2", keywords="rollback undo revision")
