"""Restrict volumes to the cluster's nodes and to named client networks, with auth.allow. No I/O.

Only lists that are marked with `MANAGED_OPTION` are changed and inherited. Others are the administrator's own.
"""

from collections.abc import Collection, Iterable, Iterator, Sequence
from ipaddress import IPv4Network

from nasclustergui.core.access.changes import added_grants, gain_consequences
from nasclustergui.core.access.native_mounts import native_mount_grants
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.subsystems.gluster.allow_lists import (
    ALLOW_OPTION,
    NO_CLIENTS,
    inherited_allow_list,
    managed_allow_list,
)
from nasclustergui.subsystems.gluster.checks import VolumeExists
from nasclustergui.subsystems.gluster.model import MANAGED_OPTION, GlusterState, Volume
from nasclustergui.subsystems.gluster.plans.steps import gluster_step, pick_command_node
from nasclustergui.subsystems.gluster.pool import gluster_change_command
from nasclustergui.subsystems.gluster.postconditions import option_is

MAX_CLIENT_PATTERNS = 256  # glusterd stores the list as one line, and a brick logs each entry that it compares


def address_patterns(networks: Iterable[str]) -> Iterator[str]:
    """Yield entries such as "10.0.4.*" that match exactly these IPv4 networks.

    Unlike prefix lengths, wildcards mean the same in every version of GlusterFS.
    """
    for network in map(IPv4Network, networks):
        wildcards = (32 - network.prefixlen) // 8
        for subnet in network.subnets(new_prefix=32 - 8 * wildcards):
            octets = str(subnet.network_address).split(".")
            yield ".".join(octets[: 4 - wildcards] + ["*"] * wildcards)


def allow_steps(volume: str, node: str, entries: Iterable[str], current: Sequence[str] = ()) -> Iterator[Step]:
    """Yield the step that adds the entries to the volume's `current` list, unless that has them all."""
    missing = [entry for entry in dict.fromkeys(entries) if entry not in current]
    if not missing:
        return
    title = _("Allow {addresses} to mount {volume}") if current else _("Restrict who can mount {volume}")
    title = title.format(volume=volume, addresses=summarize_names(missing))
    yield _allow_list_step(title, volume, node, (*current, *missing))


def _allow_list_step(title: str, volume: str, node: str, entries: Sequence[str]) -> Step:
    value = ",".join(entries)
    step = gluster_step(
        title,
        node,
        gluster_change_command("volume", "set", volume, ALLOW_OPTION, value, MANAGED_OPTION, "on"),
        preconditions=[VolumeExists(volume)],
        undo_text=_("Undo: change the volume's auth.allow option"),
    )
    return step.with_postconditions(option_is(volume, ALLOW_OPTION, value))


def admit_node_steps(state: GlusterState, addresses: Sequence[str]) -> Iterator[Step]:
    """Yield the steps that let a node with these addresses mount the managed volumes."""
    for volume in state.volumes:
        if current := managed_allow_list(volume.options):
            yield from allow_steps(volume.name, pick_command_node(state), addresses, current)


def revoke_node_steps(state: GlusterState, hosts: Collection[str], admitted: Sequence[str] = ()) -> Iterator[Step]:
    """Yield the steps that take a node off the managed lists, to which earlier steps have added `admitted`."""
    for volume in state.volumes:
        current = managed_allow_list(volume.options)
        entries = dict.fromkeys((*current, *admitted))
        if current and (revoked := [entry for entry in entries if entry in hosts]):
            remaining = [entry for entry in entries if entry not in hosts]
            title = _("Remove {addresses} from the allowed clients of {volume}")
            title = title.format(addresses=summarize_names(revoked), volume=volume.name)
            yield _allow_list_step(title, volume.name, pick_command_node(state), remaining or NO_CLIENTS)


def peer_hosts(state: GlusterState) -> tuple[str, ...]:
    return tuple(host for peer in state.peers for host in peer.hostnames)


def admit_peers_steps(volume: Volume, state: GlusterState) -> Iterator[Step]:
    """Yield the step that must precede add-brick and replace-brick.

    Otherwise each glusterd adds the missing names of its peers, but not its own, and their copies of the volume differ.
    """
    if current := managed_allow_list(volume.options):
        yield from allow_steps(volume.name, pick_command_node(state), peer_hosts(state), current)


def inheritance_consequences(state: GlusterState) -> Iterator[Consequence]:
    if inherited_allow_list(state):
        title = _("Only the clients of the other restricted volumes can mount it")
        yield Consequence(Severity.INFO, title, _("To admit others, change the volume's auth.allow option."))


def mount_access_consequences(before: Volume, after: Volume) -> Iterator[Consequence]:
    """Name the clients that the changed options admit."""
    earlier = list(native_mount_grants(before.name, before.options))
    gains = added_grants(earlier, native_mount_grants(after.name, after.options))
    was_public = any(grant.is_public and grant.rights.can_read for grant in earlier)
    return gain_consequences(gains, restricted=() if was_public else [gain.resource for gain in gains])
