"""What a rolling maintenance means for clients. No I/O."""

from collections.abc import Iterator, Sequence

from nasclustergui.cluster.impact.engine import failure_effects
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.plan import Consequence, bullet_list
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.session.state import ClusterState

MAX_HARMLESS_EFFECTS = 4


def client_consequences(state: ClusterState, nodes: Sequence[str]) -> Iterator[Consequence]:
    """Summarize what clients would notice if the nodes went down now, one at a time.

    Lasting effects are named even while something blocks the maintenance, which goes ahead once that is resolved.
    """
    effects = _effects_on_clients(state, nodes)
    worst = effects[0].harm if effects else Harm.NONE
    if worst >= Harm.UNKNOWN:
        is_unknown = worst is Harm.UNKNOWN
        title = (
            _("The effect on clients is unknown") if is_unknown else _("Taking a node down now would stop a service")
        )
        yield Consequence(Severity.UNKNOWN, title, _("No node is taken down until this is resolved."))
    noticeable = [effect for effect in effects if effect.harm is Harm.DEGRADED]
    if noticeable:
        severity = Severity.INFO if all(effect.temporary for effect in noticeable) else Severity.WARN
        yield Consequence(severity, _("Some clients are affected while a node is down"), _effect_list(noticeable))
    if worst < Harm.UNKNOWN:
        title = (
            _("The other volumes and services stay available")
            if noticeable
            else _("Volumes and services stay available to clients")
        )
        unnoticed = list({effect.title: effect for effect in effects if effect.harm < Harm.DEGRADED}.values())
        if unnoticed or not noticeable:
            yield Consequence(Severity.OK, title, _effect_list(unnoticed[:MAX_HARMLESS_EFFECTS]))
    title = _("Clients that are connected to the node itself can be interrupted")
    yield Consequence(Severity.INFO, title, _("For example, over SMB or NFS."))


def client_effect(state: ClusterState, nodes: Sequence[str]) -> str:
    """Say whether people can work during the maintenance. `client_consequences` has the reasons."""
    outage = ngettext(
        "{nodes} is out of service for a while.", "{nodes} are out of service, one after the other.", len(nodes)
    )
    worst = max((effect.harm for effect in _effects_on_clients(state, nodes)), default=Harm.NONE)
    if worst >= Harm.UNKNOWN:
        people = _("The plan waits until it is known that people can keep working.")
    elif worst is Harm.DEGRADED:
        people = _("Some people notice that, as listed below.")
    else:
        people = _("People can keep working, but their connections to that node can be interrupted.")
    return join_sentences(outage.format(nodes=summarize_names(nodes)), people)


def _effects_on_clients(state: ClusterState, nodes: Sequence[str]) -> list[FailureEffect]:
    """Return the effects of losing each node, the most harmful first."""
    found = [item for node in nodes for item in failure_effects(state, (node,))]
    # Clients do not use etcd or Consul, so their effects are listed only if something is wrong.
    effects = [
        item.effect for item in found if item.subsystem_id not in set(StoreKind) or item.effect.harm >= Harm.DEGRADED
    ]
    effects = [_switchover_effect(effect) if effect.avoided_by_switchover else effect for effect in effects]
    return sorted(effects, key=lambda effect: -effect.harm)


def _effect_list(effects: Sequence[FailureEffect]) -> str:
    return bullet_list(join_sentences(effect.title, effect.text) for effect in effects)


def _switchover_effect(avoided: FailureEffect) -> FailureEffect:
    return FailureEffect(Harm.DEGRADED, avoided.title, _("Another node takes over first, with a short interruption."))
