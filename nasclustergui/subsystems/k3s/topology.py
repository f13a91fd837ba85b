"""The K3s cluster as a row of the Overview page's topology."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.core.topology import Layer, TopologyMember, TopologyRow, online_count_text
from nasclustergui.subsystems.k3s.control_plane import control_plane
from nasclustergui.subsystems.k3s.impact import impact
from nasclustergui.subsystems.k3s.model import K3sState, KubeNode
from nasclustergui.subsystems.k3s.overview import workload_count_text


def topology_rows(state: K3sState, scenario: FailureScenario) -> Iterator[TopologyRow]:
    servers = control_plane(state)
    failed_servers = servers.members - servers.online_servers
    members = tuple(_member(node, has_failed=node.display_name in failed_servers) for node in state.nodes)
    online = sum(member.state != "critical" and member.node not in scenario.offline_nodes for member in members)
    row_state = "critical"
    if scenario.failed_nodes and servers.tolerated_server_failures(scenario.offline_nodes) < 0:
        status_text = _("API unavailable")
    elif any(effect.harm >= Harm.OUTAGE for effect in impact(state, scenario)):
        status_text = _("Service outage")
    elif online < len(members):
        row_state = "warn"
        status_text = online_count_text(online, len(members))
    else:
        row_state = "ok"
        status_text = ""
    yield TopologyRow(
        key="k3s/cluster",
        object_path="k3s",
        layer=Layer.CONTAINERS,
        name="K3s",
        members=members,
        type_label=workload_count_text(state),
        icon="boxes",
        state=row_state,
        status_text=status_text,
        open_action_id="k3s.tab:nodes",
    )


def _member(node: KubeNode, *, has_failed: bool) -> TopologyMember:
    role = _("server") if node.is_server else _("agent")
    if has_failed or not node.is_ready:
        return TopologyMember(node.display_name, "critical", _("not ready"), detail=role)
    if node.fault_conditions:
        return TopologyMember(node.display_name, "warn", node.fault_conditions[0], detail=role)
    if node.cordoned:
        return TopologyMember(node.display_name, "drain", _("cordoned"), detail=role)
    return TopologyMember(node.display_name, label=role)
