"""The server's one name, and whether it leads clients to a share."""

from collections.abc import Mapping
from dataclasses import dataclass
from ipaddress import IPv4Address

from nasclustergui.core.clock import is_playback
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.remote.name_lookup import resolve_names
from nasclustergui.subsystems.share.announcements.model import is_announced
from nasclustergui.subsystems.share.config.domain import computer_account, is_active_directory_member
from nasclustergui.subsystems.share.model.failover import FailoverVolume
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState

NameAnswers = Mapping[str, tuple[str, ...]]  # The IPv4 addresses that this workstation has got for each name

_LOOKUP_SECONDS = 2.0


@dataclass(frozen=True)
class NameRoute:
    """`name` is "" unless it was seen to lead to the share. `remark` says what is missing, or what clients need."""

    name: str = ""
    needs_referral: bool = False
    remark: str = ""


def candidate_names(state: ShareState) -> list[str]:
    """Return the spellings of the server's name that may resolve, the best first."""
    node = next((node for node in state.clustered_nodes if "netbios name" in node.global_parameters), None)
    if node is None or not _floating_addresses(state):
        return []
    account = computer_account(node)
    name = account.name.lower()
    return [
        *([account.dns_name] if is_active_directory_member(node) else ()),
        name,
        *([f"{name}.local"] if is_announced(state) else ()),
    ]


def look_up_server_name(state: ShareState) -> NameAnswers:
    """Block for up to two seconds. The names in a recording are not those of this network."""
    return {} if is_playback() else resolve_names(candidate_names(state), _LOOKUP_SECONDS)


def name_route(state: ShareState, share: SmbShare, answers: NameAnswers) -> NameRoute:
    names = [name for name in candidate_names(state) if name in answers]
    if not names or not {node.name for node in state.clustered_nodes}.issubset(share.nodes):
        return NameRoute()
    floating = _floating_addresses(state)
    name = next((name for name in names if answers[name] and floating.issuperset(answers[name])), "")
    if not name:
        return NameRoute(remark=_missing_record_text(state, names[0], answers[names[0]]))
    volume = state.failover_volumes.get(share.volume) if share.share_volume.has_holder else None
    if volume is None or answers[name] == (volume.address,):
        return NameRoute(name)
    if not _is_referred(state, volume, share, answers[name]):
        text = _("{name} leads to the cluster, but not every node refers clients to this share.")
        return NameRoute(remark=text.format(name=name))
    text = _("With this name, clients follow a referral (DFS). Those that cannot must use {address}.")
    return NameRoute(name, needs_referral=True, remark=text.format(address=volume.address))


def _floating_addresses(state: ShareState) -> set[str]:
    return {entry.address for entry in state.public_addresses if ":" not in entry.address}


def _is_referred(state: ShareState, volume: FailoverVolume, share: SmbShare, addresses: tuple[str, ...]) -> bool:
    if any(agent.ignores_referrals for agent in volume.agents.values()):
        return False
    referring = {node for node, agent in volume.agents.items() if share.name in agent.referred_shares}
    nodes = {entry.node for entry in state.public_addresses if entry.address in addresses}
    return nodes <= {volume.address_node, *referring}


def _missing_record_text(state: ShareState, name: str, found: tuple[str, ...]) -> str:
    addresses = sorted(_floating_addresses(state), key=IPv4Address)
    wanted = [address for address in addresses if not state.volumes_at(address)] or addresses[:1]
    fact = _("This workstation does not find the name {name}.").format(name=name)
    if found:
        text = _("On this workstation, {name} leads to {addresses}, not just to the floating addresses.")
        fact = text.format(name=name, addresses=", ".join(found))
    advice = _("To use it, give it an A record for {addresses} in your DNS server or router.")
    return join_sentences(fact, advice.format(addresses=", ".join(wanted)))
