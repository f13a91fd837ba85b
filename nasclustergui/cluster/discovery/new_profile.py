"""Build the profile of a cluster of which only one node is known."""

from collections.abc import Collection, Iterable, Sequence
from contextlib import closing
from dataclasses import replace
from itertools import count
from typing import NamedTuple

from nasclustergui.cluster.discovery.crawl import DiscoveredMachine, discover_machines
from nasclustergui.cluster.discovery.names import preferred_node_name
from nasclustergui.cluster.discovery.survey import DiscoveryResult, build_discovery_result
from nasclustergui.core.command import Command, Secret
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.core.prompts import LoginPrompt, PromptAnswer, PromptHandler, PromptKind
from nasclustergui.local.credentials import Credentials
from nasclustergui.local.profiles import StoredProfile
from nasclustergui.remote.node import run_checked
from nasclustergui.remote.ssh.host_keys import SSH_PORT
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.remote.ssh.route import SshConfig


class SavedCluster(NamedTuple):
    """A stored profile, and the address that it shares with a new one."""

    stored: StoredProfile
    name: str
    host: str


class EnteredPassword:
    """Answers the login and sudo prompts of a profile's user with a password that was entered in advance.

    Jump hosts do not get it, nor does a node that has rejected it. These and all other prompts go to `ask`.
    """

    def __init__(self, profile: Profile, password: Secret, *, remember: bool, ask: PromptHandler) -> None:
        self._profile = profile
        self._answer = PromptAnswer(password, remember)
        self._ask = ask

    def __call__(self, question: LoginPrompt) -> PromptAnswer | None:
        is_password = question.kind in (PromptKind.PASSWORD, PromptKind.SUDO_PASSWORD)
        if is_password and not question.is_retry and self._is_login_on_node(question.subject):
            return self._answer
        return self._ask(question)

    def _is_login_on_node(self, subject: str) -> bool:
        user, _at, host = subject.rpartition("@")
        *jump_hosts, target = SshConfig(self._profile.ssh).route(self._profile.nodes[0]).hops
        return user == target.user and all(host != jump_host.host for jump_host in jump_hosts)


def discover_cluster(profile: Profile, credentials: Credentials, job: Job) -> DiscoveryResult:
    """Discover the cluster of the profile's only node, and name both after that node's host name. Read-only.

    The login and root access are confirmed on that node first, so that a wrong password reaches no other node.
    Raises the NasError of that node, or Cancelled.
    """
    with closing(SshNodes(profile, credentials)) as nodes:
        nodes.connect_all()
        run_checked(nodes[profile.nodes[0].name], Command(("uname", "-n"), needs_root=True), job)
        machines = discover_machines(profile, nodes, credentials, job)
    if machines[0].error is not None:
        raise machines[0].error
    return build_discovery_result(*named_after_hostname(profile, machines, name=""))


def named_after_hostname(
    profile: Profile, machines: Sequence[DiscoveredMachine], name: str
) -> tuple[Profile, tuple[DiscoveredMachine, ...]]:
    """Name a new profile's first node after its host name, and the cluster after that node unless a name was given."""
    first, *others = machines
    node = replace(first.node, name=preferred_node_name(first, machines))
    named = replace(profile, name=name or f"{node.name}-cluster", nodes=(node,))
    return named, (replace(first, node=node), *others)


def with_unused_name(profile: Profile, stored_profiles: Collection[StoredProfile]) -> Profile:
    """Append a number to the profile's name if a stored profile has that name."""
    used = {stored.profile.name.casefold() for stored in stored_profiles if stored.profile is not None}
    names = (profile.name if number == 1 else f"{profile.name}-{number}" for number in count(1))
    return replace(profile, name=next(name for name in names if name.casefold() not in used))


def find_saved_cluster(
    profile: Profile, stored_profiles: Iterable[StoredProfile], machines: Iterable[DiscoveredMachine] = ()
) -> SavedCluster | None:
    """Return the first stored profile that has one of the profile's nodes, under any address of its machine."""
    nodes = list(profile.nodes)
    for machine in machines:
        listed_hosts = machine.source_candidate.hosts if machine.source_candidate is not None else ()
        nodes += (replace(machine.node, host=host) for host in (*machine.daemon_scan.addresses, *listed_hosts))
    destinations = {_destination(profile, node) for node in nodes}
    for stored in stored_profiles:
        if stored.profile is None:
            continue
        for node in stored.profile.nodes:
            if _destination(stored.profile, node) in destinations:
                return SavedCluster(stored, stored.profile.name, node.host)
    return None


def _destination(profile: Profile, node: NodeProfile) -> tuple[str, int, str]:
    """Identify a machine. The same private address behind another jump host is another machine."""
    return node.host.casefold(), node.port or profile.ssh.port or SSH_PORT, node.jump
