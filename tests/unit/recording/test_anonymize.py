"""Names and addresses are replaced consistently, and other text is unchanged."""

import json
from dataclasses import replace

import pytest

from nasclustergui.core.codec import from_json_data
from nasclustergui.core.profile import NodeProfile, Profile, ServerProfile
from nasclustergui.local.paths import certificates_dir
from nasclustergui.recording.anonymize import Anonymizer, word_replacer
from nasclustergui.recording.answers import dump_masked
from nasclustergui.recording.text_transform import transform_body, transform_text
from nasclustergui.recording.workstation_filter import WorkstationFilter
from nasclustergui.subsystems.docker.model import DockerState
from tests.support.docker_states import busy

PROFILE = Profile(
    "Meyer & Sons",
    (
        NodeProfile("fra-b", "fra-b.meyer.example.com"),
        NodeProfile("fra-a", "192.168.7.11"),
        NodeProfile("fra-ab", "storage7.meyer.example.com"),
    ),
    location="Frankfurt",
)


@pytest.fixture
def aliases() -> Anonymizer:
    return Anonymizer(PROFILE, ["Project Blue", " "])


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("fra-a:/bricks/fra-a_data", "node1:/bricks/node1_data"),
        ("FRA-AB and fra-abc", "node2 and fra-abc"),
        ("fra-b.meyer.example.com:24007", "node3.example.net:24007"),
        ("ldap.meyer.example.com", "ldap.example.net"),
        ("storage7 said", "host2 said"),
        ("Meyer & Sons in Frankfurt: Project Blue", "cluster in somewhere: word1"),
        ("192.168.7.11 192.168.7.12/24 192.168.7.11", "10.0.0.1 10.0.0.2/24 10.0.0.1"),
        ("192.168.7.0/24 192.168.7.255 192.168.8.3", "10.0.0.0/24 10.0.0.255 10.0.1.1"),
        ("data.192.168.7.11.bricks-d1 vol2.192.168.7.11.4tb", "data.10.0.0.1.bricks-d1 vol2.10.0.0.1.4tb"),
        ("scans-2026.192.168.7.12.d1 192.168.7.12.445", "scans-2026.10.0.0.1.d1 10.0.0.1.445"),
        ("data_172.16.0.9_copy log.172.16.0.9", "data_10.0.0.1_copy log.10.0.0.1"),
        ("data.2001:db8::7.d1 2001:db8::7:/d1 2001:db8::7:24007", "data.fd00::1.d1 fd00::1:/d1 fd00::1:24007"),
        ("127.0.0.1 0.0.0.0 255.255.255.0 224.0.0.18 1.2.3 1.2.3.4.5", None),
        ("14:33:24 at 2026-12-22T14:33:24.123 ::1 std::x a:b:c", None),
        ("2001:db8:7::1 and fe80::aa:1%eth0", "fd00::1 and fe80::1%eth0"),
        ("aa:bb:CC:dd:ee:ff AA:BB:cc:dd:ee:ff", "02:00:00:00:00:01 02:00:00:00:00:01"),
        ("from jo.doe@meyer.example.com", "from person1@example.net"),
        ("2.6.12 10.3-4 6.1.0-18-amd64", None),
    ],
)
def test_replacements(aliases: Anonymizer, text: str, expected: str | None) -> None:
    assert aliases(text) == (text if expected is None else expected)


def test_pseudonyms_are_consistent_and_distinct(aliases: Anonymizer) -> None:
    first = [aliases(f"10.{n % 7}.0.{n % 250 + 1}") for n in range(600)]
    assert first == [aliases(f"10.{n % 7}.0.{n % 250 + 1}") for n in range(600)]
    assert len(set(first)) == len({(n % 7, n % 250) for n in range(600)})


def test_reserved_words_are_kept() -> None:
    aliases = Anonymizer(Profile("Storage", (NodeProfile("server", "10.1.1.1"), NodeProfile("backup-7", "backup-7"))))
    assert (
        aliases("storage.fips-mode server.allow-insecure on backup-7")
        == "storage.fips-mode server.allow-insecure on node1"
    )


@pytest.mark.parametrize("name", ["Docker", "swarm", "Services", "active", "running"])
def test_swarm_state_is_readable_for_any_cluster_name(name: str) -> None:
    state = busy()
    aliases = Anonymizer(Profile(name, PROFILE.nodes))
    read = from_json_data(DockerState, json.loads(transform_body(dump_masked(state), aliases)))
    assert (read.swarm_id, read.services, read.objects) == (state.swarm_id, state.services, state.objects)


def test_reserved_extra_words_are_reported_as_kept() -> None:
    aliases = Anonymizer(PROFILE, ["Volumes", "Blue", "tank"])
    assert aliases("Blue volumes in tank") == "word1 volumes in tank"
    assert aliases.unreplaceable_words == ("Volumes", "tank")


def test_certificates_are_removed(aliases: Anonymizer) -> None:
    """They contain encoded names and addresses."""
    pem = "-----BEGIN CERTIFICATE-----\nZnJhLWEubWV5ZXI=\n-----END CERTIFICATE-----\n"
    assert aliases(f"a {pem}b {pem}") == "a ***\nb ***\n"


def test_names_can_be_swapped() -> None:
    """A replacement is not itself replaced again."""
    swapped = word_replacer({"node1": "node2", "node2": "node1"})
    assert swapped("node1 node2") == "node2 node1"


def test_tagged_number_is_not_taken_for_a_length_prefix() -> None:
    for size in (0, 3, 67108864):
        text = f"@size {size}\n@host fra-ab\n@end\n"
        assert transform_text(text, word_replacer({"fra-ab": "n"})) == text.replace("fra-ab", "n")


def test_length_prefixes_are_updated() -> None:
    text = f"@file {len('server fra-ab ü'.encode())}\nserver fra-ab ü\n@stamp 5\n12.34\n"
    new = transform_text(text, word_replacer({"fra-ab": "n"}))
    assert new == f"@file {len('server n ü'.encode())}\nserver n ü\n@stamp 5\n12.34\n"
    body = json.dumps({"status": 0, "stdout": text, "fra-ab": ["fra-ab", 1, None]}).encode()
    assert json.loads(transform_body(body, word_replacer({"fra-ab": "n"}))) == {
        "status": 0,
        "stdout": new,
        "n": ["n", 1, None],
    }
    assert transform_body(b"1.0 2.0\nfra-ab \xff", word_replacer({"fra-ab": "n"})) == b"1.0 2.0\nn \xff"


@pytest.mark.parametrize(
    ("url", "text", "expected"),
    [
        ("https://Prometheus.meyer.example/sub", "prometheus.meyer.example:443", "server1.example.net:443"),
        ("https://meyer-metrics", "meyer-metrics:443", "server1:443"),
        ("http://prometheus:9090", "prometheus on prometheus:9090", "prometheus on server1:9090"),
        ("http://fra-b.meyer.example.com", "fra-b.meyer.example.com", "node3.example.net"),
        ("http://192.168.7.50", "192.168.7.50:80", "10.0.0.1:80"),
        ("http://localhost:9090", "localhost:9090", "localhost:9090"),
    ],
)
def test_existing_server_is_replaced(url: str, text: str, expected: str) -> None:
    assert Anonymizer(replace(PROFILE, prometheus=ServerProfile(url)))(text) == expected


def test_paths_of_ca_files_are_removed() -> None:
    profile = replace(PROFILE, prometheus=ServerProfile(ca="/srv/jo/a.crt"), loki=ServerProfile(ca="/srv/jo/b.crt"))
    body = json.dumps([profile.prometheus.ca, profile.loki.ca, f"{certificates_dir()}/ca.crt"]).encode()
    assert json.loads(WorkstationFilter(profile)("read", body)) == ["a.crt", "b.crt", "certificates/ca.crt"]
