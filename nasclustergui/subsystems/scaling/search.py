"""What the search finds on the Scaling tab: the policies and their actions."""

from collections.abc import Iterator

from nasclustergui.core.actions import action_items, object_action_items
from nasclustergui.core.i18n import _
from nasclustergui.core.objects import (
    open_row_action_id,
)
from nasclustergui.core.search import SearchItem
from nasclustergui.subsystems.scaling.actions import engine_actions, policy_actions
from nasclustergui.subsystems.scaling.model import ScalingState


def search_items(state: ScalingState) -> Iterator[SearchItem]:
    if not state.policies and not any(engine.in_swarm or engine.installed_version for engine in state.engines):
        return
    actions = policy_actions(user="")
    yield from action_items(actions, "scaling.policy", parent_name=_("Scaling"), category=_("Policies"))
    if any(engine.installed_version for engine in state.engines):
        yield from action_items(engine_actions(), "scaling.policy", _("Scaling"), category=_("Scaling engines"))
    category = _("Scaling policy")
    for policy in state.policies:
        name = policy.service
        yield SearchItem(
            name, open_row_action_id("scaling.policy", name), icon="trending-up", category=category, keywords="policy"
        )
        yield from object_action_items(actions, "scaling.policy", policy, name, category)
