"""Configuration files as people write them, and `drbd check`."""

import json
import subprocess
import sys
from xml.etree import ElementTree

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from nasclustergui.subsystems.drbd.config.cli import read_local_configuration
from nasclustergui.subsystems.drbd.config.parse import MAX_FILE_BYTES, parse_configuration
from tests.recorded.drbd_states import CONFIGURATION, FOLDER, SECRET

CONFIGS = FOLDER / "configs"
# Resource, protocol, host, address, volume, minor, disk and metadata
VOLUMES = {
    "1-includes": """
        home C node1 10.77.0.11:7793 0 3 /dev/vg0/home internal
        home C node2 10.77.0.12:7793 0 3 /dev/vg1/home internal""",
    "2-old-style": """
        mail C node1 10.77.0.11:7788 0 0 /dev/sdb1 /dev/sdc1[2]
        mail C node2 10.77.0.12:7788 0 0 /dev/sdb1 /dev/sdc2""",
    "3-volumes": """
        vms C node1 [fd77::11]:7790 0 10 /dev/vg0/vm-a internal
        vms C node1 [fd77::11]:7790 5 15 /dev/vg0/vm-b /dev/vg0/vm-b-meta
        vms C node2 [fd77::12]:7790 0 10 /dev/vg0/vm-a internal
        vms C node2 [fd77::12]:7790 5 15 /dev/vg1/vm-b /dev/vg0/vm-b-meta
        others C node3 10.77.0.13:7791 0 20 /dev/sdd internal
        others C node4 10.77.0.14:7791 0 20 /dev/sdd internal""",
    "4-stacked": """
        site C node1 10.77.0.11:7788 0 0 /dev/sdb internal
        site C node2 10.77.0.12:7788 0 0 /dev/sdb internal
        faraway A node1+node2 10.77.0.100:7799 0 10 /dev/drbd0 internal
        faraway A node3 10.77.0.13:7799 0 10 /dev/sdb internal""",
    "5-floating": """
        roaming C 10.77.0.11 10.77.0.11:7794 0 4 /dev/disk/by-id/wwn-0x5000000000000001 internal
        roaming C 10.77.0.12 10.77.0.12:7794 0 4 /dev/sde internal""",
    "6-mesh": """
        three C node1 10.77.0.11:7797 0 7 /dev/sdb internal
        three C node2 10.77.0.12:7797 0 7 /dev/sdb internal
        three C node3 10.77.0.13:7797 0 7""",
    "7-generated": """
        vol-17 C node1 10.77.0.11:7017 0 1017 /dev/pool/vol-17_00000 internal
        vol-17 C node2 10.77.0.12:7017 0 1017 /dev/drbd/this/is/not/used internal""",
}


def parse(text: str):
    return parse_configuration("/etc/drbd.conf", text, find_files=lambda _folder, _pattern: {})


def resources_in(folder: str):
    configuration = read_local_configuration(CONFIGS / folder / "drbd.conf")
    assert configuration.errors == ()
    return configuration.resources


@pytest.mark.parametrize("folder", sorted(path.name for path in CONFIGS.iterdir()))
def test_resources(folder):
    lines = [
        f"{resource.name} {resource.protocol} {host.label} {host.endpoint} "
        f"{volume.number} {volume.minor} {volume.disk} {volume.meta_disk}"
        for resource in resources_in(folder)
        for host in resource.hosts
        for volume in host.volumes
    ]
    assert " ".join(lines).split() == VOLUMES[folder].split()


@pytest.mark.parametrize("folder", ["1-includes", "2-old-style"])
def test_options_match_those_of_drbdadm(folder):
    expected = {
        f"{section.get('name')}.{option.get('name')}": option.get("value", "yes")
        for section in ElementTree.parse(CONFIGS / folder / "dump.xml").iter("section")
        for option in section
    }
    (resource,) = resources_in(folder)
    assert resource.options == {name: "***" if "secret" in name else value for name, value in expected.items()}


def test_generated_file_has_its_template_and_owner():
    (resource,) = resources_in("7-generated")
    assert resource.options == {"net.max-buffers": "4000"}
    assert resource.written_by_linstor
    assert not resources_in("6-mesh")[0].written_by_linstor


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16", "cp1252"])
def test_any_encoding_is_read_but_a_byte_order_mark_is_reported(tmp_path, encoding):
    path = tmp_path / "r0.res"
    path.write_text(f'# Größe: 3,5"\n{CONFIGURATION}', encoding, newline="\r\n")
    assert read_local_configuration(path).resources[0].hosts == parse(CONFIGURATION).resources[0].hosts
    reported = ["byte order mark" in error.message for error in read_local_configuration(path).errors]
    assert reported == ([] if encoding == "cp1252" else [True])


def test_skip_section_may_hold_any_text():
    assert parse('skip notes {\n a 3.5" disk;\n { nested }\n}\n' + CONFIGURATION) == parse(CONFIGURATION)


@pytest.mark.parametrize(("old", "new", "conflict"), [("7788", "7789", "minor 0"), ("drbd0", "drbd1", "address")])
def test_copied_resource_is_listed_with_its_conflict(old, new, conflict):
    configuration = parse(CONFIGURATION + CONFIGURATION.replace("r0", "r1").replace(old, new))
    (error,) = configuration.errors
    assert conflict in error.message
    assert len(configuration.resources) == 2


def test_version_9_has_default_metadata_short_host_names_and_unique_node_ids():
    text = """resource r0 { device minor 1; disk /dev/sdb;
        on a.example.org { node-id 0; } on b { node-id 1; volume 0 { disk none; tiebreaker no; } }
        connection { host a address 10.0.0.1:7000; host b address 10.0.0.2:7000; } }"""
    assert parse(text).errors == ()
    host = parse(text).resources[0].hosts[0]
    assert (host.endpoint, host.volumes[0].meta_disk) == ("10.0.0.1:7000", "internal")
    assert "node-id 0" in parse(text.replace("node-id 1", "node-id 0")).errors[0].message


@pytest.mark.parametrize(
    ("old", "new", "line", "message"),
    [
        ("sha256;", "sha256", 3, "semicolon"),
        (f'{SECRET}"', SECRET, 3, "quotation mark"),
        ("10.77.0.12:7788", "node2:7788", 5, "IP address"),
        ("disk /dev/vdb;", "", 4, "“disk” is missing"),
        ("/dev/drbd0", "/dev/sda", 2, "Expected a device"),
        ("net {", "net { protocol D;", 3, "A, B or C"),
        ("net {", "net\xa0{", 3, "non-breaking"),
        ("on node2", "on node1", 1, "“on node1” is already used"),
        ("0.12:", "0.11:", 1, "“address 10.77.0.11:7788” is already used"),
        ("meta-disk internal;", "", 4, "“meta-disk” is missing"),
        ("resource r0", "skip { resource r0", 1, "no closing brace"),
        ("net {", "network {", 3, "keyword"),
        ("resource r0", "resource", 1, "name or value"),
        ("net {", "net {" * 50, 3, "too deeply"),
    ],
)
def test_mistake_is_reported_with_its_line(old, new, line, message):
    (error,) = parse(CONFIGURATION.replace(old, new)).errors
    assert error.line == line
    assert message in error.message


@settings(derandomize=True, max_examples=400, deadline=None)
@given(st.integers(0, len(CONFIGURATION)), st.integers(0, 3), st.text('{};"#\n \\', max_size=2))
@example(position=CONFIGURATION.index("d-secret"), removed=3, inserted="")
def test_typing_error_neither_crashes_nor_reveals_the_secret(position, removed, inserted):
    assert SECRET not in repr(parse(CONFIGURATION[:position] + inserted + CONFIGURATION[position + removed :]))


def test_check_needs_no_cluster_and_lists_resources_beside_broken_files(tmp_path):
    (tmp_path / "drbd.conf").write_text('include "drbd.conf"; include "gone.conf"; include "*.res";')
    (tmp_path / "bad.res").write_text("resource bad {")
    (tmp_path / "huge.res").write_text("#" * (MAX_FILE_BYTES + 1))
    (tmp_path / "r0.res").write_text(CONFIGURATION)
    command = (sys.executable, "-m", "nasclustergui", "drbd", "check", tmp_path / "drbd.conf", "--json")
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    data = json.loads(done.stdout)
    assert (done.returncode, data["valid"]) == (2, False)
    assert [resource["name"] for resource in data["resources"]] == ["r0"]
    assert [error["file"].rpartition("/")[2] for error in data["errors"]] == ["drbd.conf", "bad.res", "huge.res"]
    assert SECRET not in done.stdout + done.stderr
