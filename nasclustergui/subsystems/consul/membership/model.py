"""What Consul knows about a node that joins, leaves or gets a heartbeat."""

from dataclasses import dataclass

from nasclustergui.core.profile import ConsulProfile
from nasclustergui.subsystems.consul.model import ConsulNode, ConsulState


@dataclass(frozen=True)
class NodeAcl:
    """The ACL policy of a node's services, and the tokens that have it. `policy_id` is "" if it does not exist."""

    policy_name: str
    policy_id: str = ""
    token_accessors: tuple[str, ...] = ()


@dataclass(frozen=True)
class ConsulNodeFacts:
    """A node as seen from Consul.

    Attributes:
        node: Its name in the profile.
        is_cluster_store: Whether Consul holds the cluster's own keys.
        error: Why Consul could not be read, or "". The state is then empty.
        agent: Its agent, or None if Consul does not list one.
        acl: None if ACLs are disabled or our token may not manage them.
        has_python: Whether Python 3 is installed, as far as is known.
        has_login_file: Whether the Consul login for its services is installed.
    """

    node: str
    profile: ConsulProfile
    state: ConsulState
    is_cluster_store: bool = True
    error: str = ""
    agent: ConsulNode | None = None
    acl: NodeAcl | None = None
    has_python: bool = True
    has_login_file: bool = False

    @property
    def agent_url(self) -> str:
        """The agent's API as seen from the node."""
        return f"{'https' if self.profile.tls else 'http'}://127.0.0.1:{self.profile.api_port}"
