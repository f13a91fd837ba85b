"""Join the former domain, so that its users get the IDs of their files. No I/O."""

from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import SHOW_STDIN, Consequence, Step
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.share.config import domain as settings
from nasclustergui.subsystems.share.domain.plans import plan_join_domain
from nasclustergui.subsystems.share.guards import require_admin_node
from nasclustergui.subsystems.share.model.domain import DomainFacts, DomainJoinSpec
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import DRIVER, ShareState
from nasclustergui.subsystems.share.recovery.saved import SavedServer


def maps_same_ids(node: ShareNode, former: ShareNode) -> bool:
    """Return whether the node is in the former domain, with the same settings for its IDs."""
    options = ("backend", "range", "base_rid")
    return node.domain.upper() == former.domain.upper() and all(
        settings.domain_id_option(node, name) == settings.domain_id_option(former, name) for name in options
    )


def realm_to_join(state: ShareState, saved: SavedServer) -> str:
    """Return "" if no join is needed. Raises InvalidInput if the domain's users would get other IDs."""
    former = saved.as_node
    if not former.domain:
        return ""
    nodes = state.clustered_nodes
    mapping = "; ".join(map(" = ".join, settings.id_mapping(former).items()))
    if any(node.domain and not maps_same_ids(node, former) for node in nodes):
        text = _("The files belong to users of {domain}, but the cluster has another domain or ID mapping.")
        hint = _("Leave the domain. The restore then joins with the former settings: {settings}")
        raise InvalidInput(text.format(domain=former.domain), hint=hint.format(settings=mapping))
    if all(node.domain and not node.is_winbind_stopped for node in nodes):
        return ""
    if settings.copy_obstacle(former) or _allocates_ids(former):
        text = _("The IDs of the users of {domain} cannot be restored automatically.")
        hint = _("Join the domain and restore the ID mapping by hand first: {settings}")
        raise InvalidInput(text.format(domain=former.domain), hint=hint.format(settings=mapping))
    return former.domain.upper()


def domain_steps(
    state: ShareState, saved: SavedServer, facts: DomainFacts | None, join: DomainJoinSpec | None
) -> LifecycleSteps:
    former = saved.as_node
    if not realm_to_join(state, saved):
        if not (former.domain and _allocates_ids(former)):
            return LifecycleSteps()
        text = _("The former ID mapping gave out IDs in the order of first use, which is not compared.")
        return LifecycleSteps(consequences=(Consequence(Severity.CRITICAL, other_owners_title(), text),))
    if facts is None or join is None:
        raise InvalidInput(_("The cluster must join {domain} again.").format(domain=former.domain))
    # A join keeps the ID mapping that it finds.
    mapping = settings.id_mapping(former)
    nodes = tuple(replace(node, global_parameters={**node.global_parameters, **mapping}) for node in state.nodes)
    plan = plan_join_domain(replace(state, nodes=nodes), facts, join, cluster="")
    login, *others = plan.steps
    if saved.allocated_ids and not state.domain:
        command = Command(("net", "idmap", "restore"), stdin=saved.allocated_ids.encode(), timeout=600.0)
        title = _("Restore the IDs of built-in groups and trusted domains")
        others.insert(0, Step(title, require_admin_node(state).name, command, DRIVER, driver_args=SHOW_STDIN))
    return LifecycleSteps((login, *others), plan.consequences)


def other_owners_title() -> str:
    return _("Files may belong to other people")


def _allocates_ids(node: ShareNode) -> bool:
    return settings.domain_id_option(node, "backend") in settings.ALLOCATING_BACKENDS
