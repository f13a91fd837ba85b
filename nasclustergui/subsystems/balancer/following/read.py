"""Parses the followers' reports, and reads what a node lacks for a follower."""

import json
from collections.abc import Iterable

from nasclustergui.core.codec import from_json_data
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_script
from nasclustergui.machines.programs.catalog import BACKEND_SYNC_AGENT
from nasclustergui.machines.programs.read import has_newer_program
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.balancer.following.model import FollowerPrerequisites, ServiceFollower

_PREREQUISITES = load_script("balancer", "follower_prerequisites.sh")


def parse_followers(node: str, text: str) -> tuple[ServiceFollower, ...]:
    """Parse lines of a load balancer's name, its settings and its report, separated by tabs."""
    followers = []
    for line in text.splitlines():
        balancer, settings, report = line.split("\t")
        try:
            data = {**json.loads(report or "{}"), "balancer": balancer, "node": node, "settings": json.loads(settings)}
            followers.append(from_json_data(ServiceFollower, data))
        except ValueError, TypeError, KeyError, AttributeError:
            followers.append(ServiceFollower(balancer, node))
    return tuple(followers)


def read_prerequisites(nodes: Iterable[Node], job: Job) -> FollowerPrerequisites:
    nodes = list(nodes)
    command = shell(_PREREQUISITES).as_side_effect_free()
    tags = {node.name: require_tagged_lines(node.name, node.run(command, job)) for node in nodes}

    def nodes_without(tag: str) -> tuple[str, ...]:
        return tuple(node for node, found in tags.items() if tag not in found)

    return FollowerPrerequisites(
        nodes_without_python=nodes_without("python"),
        nodes_without_etcd_login=nodes_without("etcd"),
        nodes_without_consul_login=nodes_without("consul"),
        uses_heartbeat_role=any("heartbeat_role" in found for found in tags.values()),
        nodes_with_newer_agent=tuple(node.name for node in nodes if has_newer_program(node, BACKEND_SYNC_AGENT, job)),
    )
