"""What a rolling maintenance means for clients. No I/O."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from nasclustergui.cluster.impact.engine import failure_effects
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.plan import Consequence
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.session.state import ClusterState

MAX_LISTED_EFFECTS = 4


def client_consequences(state: ClusterState, nodes: Sequence[str]) -> Iterator[Consequence]:
    """Summarize what clients would notice if the nodes went down now, one at a time.

    Lasting effects are named even while something blocks the maintenance, which goes ahead once that is resolved.
    """
    found = [item for node in nodes for item in failure_effects(state, (node,))]
    # Clients do not use etcd or Consul, so their effects are listed only if something is wrong.
    effects = [
        item.effect for item in found if item.subsystem_id not in set(StoreKind) or item.effect.harm >= Harm.DEGRADED
    ]
    effects = [_switchover_effect(effect) if effect.avoided_by_switchover else effect for effect in effects]
    effects.sort(key=lambda effect: -effect.harm)
    worst = effects[0].harm if effects else Harm.NONE
    if worst >= Harm.UNKNOWN:
        is_unknown = worst is Harm.UNKNOWN
        title = (
            _("The effect on clients is unknown") if is_unknown else _("Taking a node down now would stop a service")
        )
        yield Consequence(Severity.UNKNOWN, title, _("No node is taken down until this is resolved."))
        effects = [effect for effect in effects if effect.harm is Harm.DEGRADED]
    listed = list({effect.title: effect for effect in effects}.values())[:MAX_LISTED_EFFECTS]
    sentences = [sentence for effect in listed for sentence in (effect.title, effect.text)]
    direct = _("Clients that are connected to the node itself, for example over SMB or NFS, can be interrupted.")
    while_down = _("While a node is down: {effects}").format(effects=join_sentences(*dict.fromkeys(sentences)))
    text = join_sentences(while_down if listed else "", direct)
    if any(effect.harm is Harm.DEGRADED and not effect.temporary for effect in effects):
        yield Consequence(Severity.WARN, _("Some clients are affected while a node is down"), text)
    elif worst < Harm.UNKNOWN:
        yield Consequence(Severity.OK, _("Volumes and services stay available to clients"), text)


def _switchover_effect(avoided: FailureEffect) -> FailureEffect:
    return FailureEffect(Harm.DEGRADED, avoided.title, _("Another node takes over first, with a short interruption."))
