"""What the search finds on the Scaling tab: the policies and their actions."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.i18n import _
from nasclustergui.core.search import SearchItem, SearchKind
from nasclustergui.subsystems.scaling.model import ScalingState


def search_items(state: ScalingState) -> Iterator[SearchItem]:
    if not state.policies and not any(engine.in_swarm or engine.installed_version for engine in state.engines):
        return
    action = partial(SearchItem, kind=SearchKind.ACTION, parent_name=_("Scaling"))
    yield action(_("Create policy…"), "scaling.create", icon="plus", keywords="create new scaling policy autoscale")
    yield action(_("Install scaling engine…"), "scaling.install", icon="download", keywords="install scaling engine")
    if state.pause is not None:
        yield action(_("Resume…"), "scaling.resume", icon="play", keywords="resume scaling")
    elif state.policies:
        yield action(_("Pause all…"), "scaling.pause", icon="circle-stop", keywords="pause stop scaling")
    category = _("Scaling policy")
    for policy in state.policies:
        name = policy.service
        yield SearchItem(name, f"scaling.policy:{name}", icon="trending-up", category=category, keywords="policy")
        policy_action = partial(action, parent_name=name, category=category)
        yield policy_action(_("Edit…"), f"scaling.edit:{name}", icon="pencil", keywords="edit policy")
        yield policy_action(
            _("Delete…"), f"scaling.delete:{name}", icon="trash-2", keywords="delete policy", destructive=True
        )
