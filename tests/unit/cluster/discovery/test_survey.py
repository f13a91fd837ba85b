"""Discovering a cluster from one node, with fake machines."""

import json
from base64 import b64encode
from collections.abc import Mapping, Sequence
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from nasclustergui.cluster.discovery import crawl as crawling
from nasclustergui.cluster.discovery.crawl import DiscoveredMachine, NodeCandidate, discover_machines, unused_node_name
from nasclustergui.cluster.discovery.names import preferred_node_name
from nasclustergui.cluster.discovery.survey import DiscoveryResult, build_discovery_result
from nasclustergui.core import profile_validation
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import HostKeyUnknown, NasError, SudoRefused, UnexpectedOutput, Unreachable
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.profile import EtcdProfile, NodeProfile, Profile, SshDefaults, with_role
from nasclustergui.local import profiles
from nasclustergui.local.profile_edit import edit_profile_file
from nasclustergui.machines.daemons.catalog import GLUSTERFS
from nasclustergui.machines.daemons.detection import DetectedPeer, ServiceDetection
from nasclustergui.machines.daemons.model import Daemon, NodeDaemons
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.session.profile_driver import ProfileDriver, with_profile_postconditions
from nasclustergui.subsystems.etcd import discovery as etcd

JOB = Job("test", unlisted=True)
FIRST = NodeProfile("nas1", "10.1.0.1", user="admin", port=2222, rack="A")
PROFILE = Profile("office", (FIRST,), ssh=SshDefaults(config=""))
ETCD_SCAN = NodeDaemons((Daemon("etcd", "etcd", pid=40),))


def machine(number: int, *candidates: NodeCandidate, services: Sequence[str] = (), **more: Any) -> DiscoveredMachine:
    daemons = tuple(Daemon(service, service) for service in services)
    scan = NodeDaemons(daemons, addresses=(f"10.1.0.{number}",))
    return DiscoveredMachine(
        FIRST, hostname=f"nas{number}.example.org", boot_id=str(number), daemon_scan=scan, neighbours=candidates, **more
    )


def peer(*hosts: str, confirmed: bool = True) -> NodeCandidate:
    return NodeCandidate(hosts, "GlusterFS", confirmed)


@pytest.fixture
def survey_of(monkeypatch: pytest.MonkeyPatch) -> Any:
    """Return a function that discovers a fake network, given as a machine or an error for each host."""

    def survey(network: Mapping[str, DiscoveredMachine | NasError], profile: Profile = PROFILE) -> DiscoveryResult:
        def visit(node: Any, _job: Job) -> DiscoveredMachine:
            found = network.get(node.host, Unreachable(node.name, "no route"))
            if isinstance(found, NasError):
                raise found
            return replace(found, node=node.profile)

        monkeypatch.setattr(crawling, "visit", visit)
        monkeypatch.setattr(SshNodes, "connect_all", lambda _nodes: None)
        nodes = SshNodes(profile)
        try:
            result = build_discovery_result(profile, discover_machines(profile, nodes, None, JOB))
        finally:
            nodes.close()
        profile_validation.validate_profile(result.profile)
        return result

    return survey


def test_peers_of_peers_are_found_with_the_same_login(survey_of: Any) -> None:
    survey = survey_of(
        {
            "10.1.0.1": machine(1, peer("store2", "10.1.0.2"), services=["haproxy"]),
            "10.1.0.2": machine(2, peer("10.1.0.1"), peer("10.1.0.3"), services=["nomad"]),
            "10.1.0.3": machine(3, peer("store2"), services=["haproxy", "keepalived"]),
        }
    )
    others = (NodeProfile(f"nas{n}", f"10.1.0.{n}", user="admin", port=2222) for n in (2, 3))
    assert survey.profile.nodes == (FIRST, *others)
    assert survey.profile.balancers == ("nas1", "nas3")
    assert survey.notes == (
        "The application cannot check Nomad. The overall status reports this until you dismiss it.",
    )


def test_a_machine_on_two_networks_is_one_node(survey_of: Any) -> None:
    second = machine(2)
    first = machine(1, peer("10.1.0.2"), peer("10.9.0.2"), peer("10.8.0.2"))
    with_storage_network = replace(second, daemon_scan=NodeDaemons(addresses=("10.1.0.2", "10.8.0.2")))
    survey = survey_of({"10.1.0.1": first, "10.1.0.2": with_storage_network, "10.9.0.2": with_storage_network})
    assert [node.name for node in survey.profile.nodes] == ["nas1", "nas2"]
    assert survey.notes == ()


def test_the_name_is_tried_where_the_address_fails(survey_of: Any) -> None:
    survey = survey_of({"10.1.0.1": machine(1, peer("nas2.example.org", "10.9.0.2")), "nas2.example.org": machine(2)})
    assert survey.profile.nodes[1].host == "nas2.example.org"


def test_unreachable_members_are_reported(survey_of: Any) -> None:
    unknown = HostKeyUnknown("nas3", "nas3", "ssh-ed25519", "SHA256:abc", "")
    candidates = (peer("10.1.0.2"), peer("nas3", "10.1.0.3"), peer("10.1.0.9", confirmed=False))
    survey = survey_of({"10.1.0.1": machine(1, *candidates), "nas3": unknown})
    assert [node.host for node in survey.profile.nodes] == ["10.1.0.1", "10.1.0.2", "nas3"]
    assert survey.notes == (
        "GlusterFS lists 10.1.0.2, which could not be scanned: no route",
        "GlusterFS lists 10.1.0.9, which could not be scanned and was left out: no route",
        "GlusterFS lists nas3, which could not be scanned: the host key of nas3 is unknown",
    )


def test_a_refused_query_is_reported_with_the_final_node_name_and_a_hint(
    survey_of: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    def run(command: Command, _job: Job) -> Result:
        if command.needs_root:
            raise SudoRefused("store2", "sudo is not working", hint="Check sudo.")
        return Result(0, "@hostname nas2\n@boot 2\n@end\n")

    monkeypatch.setattr(crawling, "read_daemons", lambda *_args: NodeDaemons((Daemon(GLUSTERFS.id, "glusterd"),)))
    node: Any = SimpleNamespace(name="store2", profile=FIRST, run=run)
    second = crawling.visit(node, JOB)
    survey = survey_of({"10.1.0.1": machine(1, peer("store2", "10.1.0.2")), "10.1.0.2": second})
    assert survey.notes == survey.service_notes == ("nas2: GlusterFS: sudo is not working. Check sudo.",)


def test_a_login_through_a_floating_ip_is_pointed_out(survey_of: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    output = (
        "@hostname nas1\n@boot 1\n@login 10.1.0.1\n@interface 2: eth0    inet 10.1.0.7/24 scope global eth0\n"
        "@interface 2: eth0    inet 10.1.0.1/24 scope global secondary eth0\n@end\n"
    )
    monkeypatch.setattr(crawling, "read_daemons", lambda *_args: NodeDaemons(is_unconfigured=True))
    node: Any = SimpleNamespace(name="nas1", profile=FIRST, run=lambda *_args: Result(0, output))
    (note,) = survey_of({"10.1.0.1": crawling.visit(node, JOB)}).service_notes
    assert note.startswith("10.1.0.1 is an additional address of nas1.")
    assert "Use 10.1.0.7" in note


def test_the_login_of_an_ssh_alias_is_used_for_addresses(survey_of: Any, tmp_path: Path) -> None:
    config = tmp_path / "config"
    config.write_text("Host filer\n HostName 10.1.0.1\n User ops\n Port 2200\n")
    profile = Profile("office", (NodeProfile("filer", "filer"),), ssh=SshDefaults(config=str(config)))
    survey = survey_of({"filer": machine(1, peer("10.1.0.2")), "10.1.0.2": machine(2)}, profile)
    assert survey.profile.nodes[1] == NodeProfile("nas2", "10.1.0.2", user="ops", port=2200)


def test_a_port_from_the_ssh_configuration_is_tried_after_that_of_the_first_node(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    config = tmp_path / "config"
    config.write_text("Host 10.1.0.2\n Port 2223\n")
    profile = replace(PROFILE, ssh=SshDefaults(config=str(config)))
    tried = []

    def visit(node: Any, _job: Job) -> DiscoveredMachine:
        tried.append((node.host, node.profile.port))
        if node.host == FIRST.host:
            return machine(1, peer("10.1.0.2"), peer("10.1.0.3"))
        if node.profile.port:
            raise Unreachable(node.name, "nothing is listening")
        return replace(machine(2), node=node.profile)

    monkeypatch.setattr(crawling, "visit", visit)
    monkeypatch.setattr(SshNodes, "connect_all", lambda _nodes: None)
    with closing(SshNodes(profile)) as nodes:
        survey = build_discovery_result(profile, discover_machines(profile, nodes, None, JOB))
    assert {node.name: node.port for node in survey.profile.nodes} == {"nas1": 2222, "nas2": 0, "10.1.0.3": 2222}
    assert ("10.1.0.3", 0) not in tried


@pytest.mark.parametrize("hostname", ["nas2", "nas2.example.org", "localhost.localdomain"])
def test_clones_with_one_host_name_are_all_found_and_named_as_listed(survey_of: Any, hostname: str) -> None:
    entries = {n: peer(f"nas{n}.example.org", f"nas{n}", f"10.1.0.{n}") for n in (1, 2, 3)}
    network = {
        f"10.1.0.{n}": replace(machine(n, *(entries[other] for other in entries if other != n)), hostname=hostname)
        for n in entries
    }
    survey = survey_of(network)
    assert [(node.name, node.host) for node in survey.profile.nodes] == [(f"nas{n}", f"10.1.0.{n}") for n in entries]
    assert preferred_node_name(survey.machines[0], survey.machines) == "nas1"


def test_a_clone_does_not_take_the_name_of_a_peer_that_is_down(survey_of: Any) -> None:
    survey = survey_of({"10.1.0.1": replace(machine(1, peer("nas2", "10.1.0.2")), hostname="nas2")})
    assert [preferred_node_name(found, survey.machines) for found in survey.machines] == ["10.1.0.1", "nas2"]


def test_a_node_that_is_down_gets_a_name_and_a_host_like_the_others(survey_of: Any) -> None:
    down = replace(peer("store3", "10.1.0.3"), aliases=("store3", "nas3.example.org"))
    network = {"nas1": machine(1, peer("store2", "10.1.0.2"), down), "10.1.0.2": machine(2)}
    survey = survey_of(network, replace(PROFILE, nodes=(NodeProfile("nas1", "nas1"),)))
    assert survey.profile.nodes[1:] == (NodeProfile("nas2", "10.1.0.2"), NodeProfile("nas3", "10.1.0.3"))
    assert survey.notes == ("GlusterFS lists nas3 (10.1.0.3), which could not be scanned: no route",)


@pytest.mark.parametrize(
    ("daemons", "note"),
    [((), "GlusterFS is set up, but not running."), ((Daemon(GLUSTERFS.id, "glusterd"),), "GlusterFS: no answer")],
)
def test_peers_are_read_from_files_if_glusterd_cannot_be_asked(
    survey_of: Any, monkeypatch: pytest.MonkeyPatch, daemons: tuple[Daemon, ...], note: str
) -> None:
    def run(command: Command, _job: Job) -> Result:
        if command.argv[0] != "sh":
            raise NasError("no answer")
        if "/var/lib/glusterd/peers" in command.argv[2]:
            return Result(0, "@peer store2\n@peer 10.1.0.3\n@peer 10.1.0.9\n@peer \n@end\n")
        return Result(0, "@hostname nas1\n@boot 1\n@resolved store2 10.1.0.2\n@aliases 10.1.0.2 nas2\n@end\n")

    monkeypatch.setattr(crawling, "read_daemons", lambda *_args: NodeDaemons(daemons))
    node: Any = SimpleNamespace(name="nas1", profile=FIRST, run=run)
    first = crawling.visit(node, JOB)
    assert first.neighbours[0] == NodeCandidate(("store2", "10.1.0.2"), "GlusterFS", False, aliases=("nas2",))
    survey = survey_of({"10.1.0.1": first, "10.1.0.2": machine(2, peer("10.1.0.1"), peer("10.1.0.3"))})
    assert {node.host for node in survey.profile.nodes} == {"10.1.0.1", "10.1.0.2", "10.1.0.3"}
    assert survey.service_notes == (f"nas1: {note}",)


def test_a_complete_profile_gets_no_additions(survey_of: Any) -> None:
    profile = replace(PROFILE, nodes=(FIRST, NodeProfile("two", "10.1.0.2")), balancers=("two",))
    network = {"10.1.0.1": machine(1, peer("10.1.0.2")), "10.1.0.2": machine(2, services=["haproxy"])}
    survey = survey_of(network, profile)
    assert (survey.profile, survey.additions) == (profile, ())


def test_the_number_of_machines_is_limited(survey_of: Any) -> None:
    with pytest.raises(NasError, match="more than 250"):
        survey_of({"10.1.0.1": machine(1, *(peer(f"host{n}") for n in range(300)))})


@pytest.mark.parametrize(
    ("host", "name"), [("NAS1.example.org", "NAS1-2"), ("10.0.0.1", "10.0.0.1"), ("fd00::1", "fd00-1"), ("", "node")]
)
def test_node_names_are_valid_and_unique(host: str, name: str) -> None:
    assert unused_node_name(host, ["nas1"]) == name


def etcd_node(arguments: str, environment: str = "", file: str = "", members: str = "") -> Any:
    def run(command: Command, _job: Job) -> Result:
        if command.argv[0] == "head":
            assert command.argv[-1] == "/proc/40/root/etc/kv.yml"
            return Result(0, file)
        if "etcdctl" in command.argv:
            return Result(0 if members else 127, members)
        words = b64encode(arguments.replace(" ", "\0").encode() + b"\0").decode()
        return Result(0, f"@arguments {words}\n@environment {b64encode(environment.encode()).decode()}\n@end\n")

    return SimpleNamespace(name="nas1", host="10.1.0.1", run=run)


def test_etcd_flags_override_its_environment() -> None:
    environment = "ETCD_ADVERTISE_CLIENT_URLS=http://old:2379\nETCD_INITIAL_CLUSTER=a=http://10.1.0.2:2380\n"
    node = etcd_node("etcd --advertise-client-urls https://10.1.0.1:4001 --client-cert-auth", environment)
    found = etcd.detect(node, ETCD_SCAN, JOB)
    assert (found.settings["endpoints"], found.settings["client_certificate"]) == ("https://10.1.0.1:4001", "required")
    assert found.peers == (DetectedPeer(("10.1.0.2",), is_current_member=False, member_name="a"),)


def test_etcd_with_a_configuration_file_ignores_its_environment() -> None:
    file = (
        "advertise-client-urls: 'https://[fd00::1]:2379'\nclient-transport-security:\n  trusted-ca-file: /pki/ca.pem\n"
    )
    node = etcd_node("etcd --config-file=/etc/kv.yml", "ETCD_NAME=ignored\n", file)
    settings = etcd.detect(node, ETCD_SCAN, JOB).settings
    assert (settings["name"], settings["endpoints"]) == ("default", "https://[fd00::1]:2379")
    assert (settings["ca_file"], settings["client_certificate"]) == ("/pki/ca.pem", "required")


@pytest.mark.parametrize(
    "file", ["a: [", "- a list", "#" * (etcd.MAX_CONFIG_BYTES + 1)], ids=["broken", "list", "large"]
)
def test_invalid_etcd_configuration_file_is_an_error(file: str) -> None:
    with pytest.raises(UnexpectedOutput, match=r"/etc/kv\.yml"):
        etcd.detect(etcd_node("etcd --config-file /etc/kv.yml", file=file), ETCD_SCAN, JOB)


def test_the_member_list_replaces_the_initial_cluster() -> None:
    members = json.dumps({"members": [{"peerURLs": ["http://10.1.0.7:2380"], "clientURLs": ["http://10.1.0.7:2379"]}]})
    node = etcd_node("etcd --initial-cluster a=http://10.1.0.2:2380", members=members)
    found = etcd.detect(node, ETCD_SCAN, JOB)
    assert (found.peers, found.settings["endpoints"]) == ((DetectedPeer(("10.1.0.7",)),), "http://10.1.0.7:2379")


@pytest.mark.parametrize(("listen", "endpoints"), [("0.0.0.0", "http://10.1.0.1:2379"), ("127.0.0.1", "")])
def test_etcd_endpoint_when_it_advertises_localhost(listen: str, endpoints: str) -> None:
    node = etcd_node(f"etcd --listen-client-urls http://{listen}:2379")
    assert etcd.detect(node, ETCD_SCAN, JOB).settings["endpoints"] == endpoints


def test_only_one_etcd_cluster_goes_into_the_profile(survey_of: Any) -> None:
    def member(number: int, peers: str, *candidates: NodeCandidate) -> DiscoveredMachine:
        settings = {"endpoints": f"https://10.1.0.{number}:2379", "peer_urls": peers, "client_certificate": "required"}
        return machine(
            number, *candidates, detections={"etcd": ServiceDetection(settings=settings | {"ca_file": "/pki/ca.pem"})}
        )

    network = {
        "10.1.0.1": member(1, "a", peer("10.1.0.2"), peer("10.1.0.3")),
        "10.1.0.2": member(2, "b"),
        "10.1.0.3": member(3, "b,c"),
    }
    survey = survey_of(network)
    assert survey.profile.etcd.endpoints == ("https://10.1.0.2:2379", "https://10.1.0.3:2379")
    assert survey.notes == (
        "etcd uses TLS. Its CA certificate is /pki/ca.pem on nas2. “Finish connection…” on the Overview fetches it.",
        "etcd requires a client certificate. Specify one signed by its CA, and the matching key.",
        "Another etcd cluster runs on nas1; a profile can check only one.",
    )
    tunnelled = replace(PROFILE, etcd=EtcdProfile(("http://127.0.0.1:12379",)))
    assert survey_of(network, tunnelled).profile.etcd == tunnelled.etcd


def test_extending_a_profile_keeps_its_comments(tmp_path: Path) -> None:
    file = tmp_path / "office.toml"
    file.write_text('name = "office"\n\n# bought in 2021\n[[nodes]]\nname = "nas1"\nhost = "10.1.0.1"\n')
    nodes = tuple(NodeProfile(f"nas{n}", f"10.1.0.{n}") for n in (1, 2, 3))
    wanted = Profile("office", nodes, balancers=("nas2",), etcd=EtcdProfile(("https://10.1.0.1:2379",), ca="/pki/ca"))
    edit_profile_file(file, lambda _profile: wanted)
    assert profiles.load_profile(file) == wanted
    assert "# bought in 2021" in file.read_text()


def test_profile_change_is_verified() -> None:
    command = Command(("nasclustergui", "profile", "role", "nas1", "edge"), needs_root=False)
    step = with_profile_postconditions(Step("Change the role", "", command, "profile"))
    (condition,) = step.postconditions
    unchanged = ProfileDriver(lambda _change: None, lambda: PROFILE)
    assert unchanged.verify(condition, step, JOB) == "The profile file does not contain the change “role nas1 edge”."
    changed = ProfileDriver(lambda _change: None, lambda: with_role(PROFILE, "nas1", "edge"))
    assert changed.verify(condition, step, JOB) == ""
