"""Add the options that only DRBD 9 has to a replica: those that it runs with, or else those in its files."""

import re
from collections.abc import Mapping
from dataclasses import replace

from nasclustergui.subsystems.drbd.config.model import HostConfig, ResourceConfig
from nasclustergui.subsystems.drbd.model import Peer, QuorumPolicy, Replica


def with_version_9_options(replica: Replica, running: ResourceConfig | None, module_version: str) -> Replica:
    config = running or replica.config
    if config is None:
        return replica
    policy = QuorumPolicy(
        votes=config.options.get("options.quorum", "off"),
        minimum_redundancy=config.options.get("options.quorum-minimum-redundancy", "off"),
        release=tuple(map(int, re.findall(r"\d+", module_version)[:3])),
    )
    own_host = replica.host_config or HostConfig(names=())
    return replace(
        replica,
        quorum_policy=None if policy.votes == "off" else policy,
        auto_promotes=config.options.get("options.auto-promote") != "no",
        peers=tuple(_with_connection_options(peer, config, own_host) for peer in replica.peers),
    )


def _with_connection_options(peer: Peer, config: ResourceConfig, own_host: HostConfig) -> Peer:
    sections = (host for host in config.hosts if host.node_id == peer.node_id or peer.connection_name in host.names)
    peer_host = next(sections, HostConfig(names=(), node_id=peer.node_id))
    options = config.connection_options(own_host, peer_host)
    volumes = (
        replace(volume, is_tiebreaker=_is_tiebreaker(options, peer_host, volume.number)) for volume in peer.volumes
    )
    return replace(peer, allows_remote_read=options.get("net.allow-remote-read") != "no", volumes=tuple(volumes))


def _is_tiebreaker(options: Mapping[str, str], peer_host: HostConfig, number: int) -> bool:
    if setting := options.get(f"volume {number}.disk.peer-tiebreaker") or options.get("disk.peer-tiebreaker"):
        return setting != "no"
    volume = peer_host.volume(number)
    return volume is None or volume.is_tiebreaker
