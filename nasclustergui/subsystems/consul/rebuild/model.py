"""The facts from which a lost agent is restored."""

import posixpath
from collections.abc import Mapping
from dataclasses import dataclass, field

from nasclustergui.core.command import LocalFile
from nasclustergui.machines.config_copy import ConfigFile
from nasclustergui.subsystems.consul.membership.model import NodeAcl
from nasclustergui.subsystems.consul.model import ConsulNode, ConsulState

# Consul reads a directory in alphabetical order, so this file overrides what was copied from the other agent.
IDENTITY_FILE = "zz-nascluster-node.json"
PERSISTED_TOKENS_FILE = "acl-tokens.json"


@dataclass(frozen=True)
class SurvivingAgent:
    """How an agent is installed.

    Attributes:
        files: Its unit, configuration, certificates, gossip keys and persisted tokens, by path.
        is_copyable: Whether a configuration file can override all that identifies it.
    """

    member: ConsulNode
    unit: str
    program: str
    user: str
    group: str
    config_dir: str
    data_dir: str
    files: Mapping[str, ConfigFile] = field(default_factory=dict)
    is_copyable: bool = True

    @property
    def identity_path(self) -> str:
        return posixpath.join(self.config_dir, IDENTITY_FILE)


@dataclass(frozen=True)
class AgentRebuildFacts:
    """A machine without an agent of its own.

    Attributes:
        former: The lost agent, while Consul still lists it.
        name: The new agent's name.
        template: A surviving agent with the same role.
        common_paths: The files that all surviving agents have.
        program: None if the machine has Consul's program.
        acl: The policy for the agent's own token. None if ACLs are off or our token may not manage them.
    """

    state: ConsulState
    former: ConsulNode | None
    name: str
    template: SurvivingAgent
    common_paths: frozenset[str] = frozenset()
    program: LocalFile | None = None
    acl: NodeAcl | None = None
