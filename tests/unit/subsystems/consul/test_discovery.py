"""Finding the agents, their settings and their nodes in the profile."""

import subprocess
import sys
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.core.profile import ConsulProfile, NodeProfile, Profile
from nasclustergui.machines.daemons.coverage import DaemonInventory
from nasclustergui.machines.daemons.detection import DetectedPeer, ServiceDetection
from nasclustergui.subsystems.consul.agent_config import connection_profile, read_agent_settings
from nasclustergui.subsystems.consul.discovery import extend_profile
from nasclustergui.subsystems.consul.node_matching import with_profile_nodes
from tests.support.consul_states import PROFILE, healthy

HCL = """server = true
encrypt = "gossip-secret"
retry_join = [
  "provider=example key=gossip-secret"
]
addresses { http = "0.0.0.0" }
ports {
  http  = -1
  https = 8443 # http = 8500
}
tls { defaults { ca_file = "/etc/my certs/ca.pem" } }
// server = false
"""


@pytest.mark.skipif(sys.platform != "linux", reason="reads /proc")
@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_settings_are_read_from_hcl_and_flags_without_secrets(tmp_path: Path, newline: str) -> None:
    (tmp_path / "consul.hcl").write_text(HCL, newline=newline)
    (tmp_path / "consul.hcl.old").write_text("server = false")

    def run(command: Command, _job: Job) -> Result:
        output = subprocess.run(command.argv, capture_output=True, check=False).stdout.decode()
        assert "gossip-secret" not in output
        return Result(0, output)

    argv = ["sh", "-c", "echo; read line", "agent", "-ui", "-config-dir", str(tmp_path), "--datacenter=east"]
    with subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        process.stdout.readline()
        settings = read_agent_settings(Mock(run=run), process.pid, Job("test"))
    assert (settings["server"], settings["datacenter"]) == ("true", "east")
    assert settings["join"] == "true"
    assert connection_profile(settings) == ConsulProfile(port=8443, tls=True, ca_file="/etc/my certs/ca.pem")


def test_only_the_servers_of_one_datacenter_are_offered() -> None:
    def agent(peer: str, server: str) -> ServiceDetection:
        return ServiceDetection((DetectedPeer((peer,)),), {"datacenter": "dc1", "server": server})

    inventory = DaemonInventory(replace(PROFILE, consul=ConsulProfile()), {})
    client = {"node1": agent("10.0.0.2", server="false")}
    servers = {"node2": agent("10.0.0.2", server="true"), "node3": agent("10.0.0.3", server="true")}
    offer = extend_profile(inventory, client | servers)
    assert offer.profile.consul.nodes == ("node2",)
    assert "node3" in offer.notes[0]
    assert extend_profile(inventory, client).profile.consul.nodes == ("node1",)


def test_need_for_a_token_is_noted() -> None:
    inventory = DaemonInventory(replace(PROFILE, consul=ConsulProfile()), {})
    settings = {"datacenter": "dc1", "server": "true"}
    assert extend_profile(inventory, {"node1": ServiceDetection(settings=settings)}).notes == ()
    (note,) = extend_profile(inventory, {"node1": ServiceDetection(settings=settings | {"acl": "true"})}).notes
    assert "Enter a token" in note


def test_nodes_are_matched_by_address_before_name() -> None:
    hosts = {"node2": "10.77.0.11", "alias": "nas.example", "NODE3": "third.example", "gone": "10.9.9.9"}
    profile = Profile("test", tuple(NodeProfile(*entry) for entry in hosts.items()), consul=ConsulProfile(tuple(hosts)))
    state = with_profile_nodes(healthy(), profile, {"alias": ["10.77.0.12"]})
    assert [node.profile_node for node in state.nodes] == ["node2", "alias", "NODE3", ""]
    assert state.absent_agents == ("gone",)
