"""Clustered SMB in a cluster description."""

import re
from dataclasses import replace

import pytest

from nasclustergui.cluster.setup.description_file import example_description, format_description, parse_description
from nasclustergui.cluster.setup.plans import plan_setup
from nasclustergui.cluster.setup.server_name import suggest_server_name
from nasclustergui.core.errors import InvalidInput
from tests.support.setup_facts import OFFICE, failover_facts, fresh_facts

WITH_SMB = example_description().replace("# smb_addresses", "smb_addresses")


def test_server_name_is_optional_and_saved() -> None:
    assert "server_name" not in format_description(parse_description(WITH_SMB, "example"))
    named = parse_description(WITH_SMB.replace("# server_name", "server_name"), "example")
    assert parse_description(format_description(named), "saved").services.server_name == "office"


@pytest.mark.parametrize("name", ["NAS2", "4711", "a.b", "a b", "-a", "a-", "büro", "a" * 16, "localhost", "WorkGroup"])
def test_unusable_server_name_is_refused_at_its_line(name: str) -> None:
    text = WITH_SMB.replace('# server_name = "office"', f'server_name = "{name}"')
    line = text[: text.index("server_name")].count("\n") + 1
    with pytest.raises(InvalidInput, match=f"line {line}: “{name}”"):
        parse_description(text, "example")


@pytest.mark.parametrize(
    ("cluster", "name"),
    [
        ("Office", "office"),
        ("Büro Köln", "buro-koln"),
        ("Miller and Partners", "miller"),
        ("2027", "nas"),
        ("事務所", "nas"),
        ("nas1", "nas"),
    ],
)
def test_suggested_server_name_follows_the_cluster(cluster: str, name: str) -> None:
    assert suggest_server_name(replace(parse_description(WITH_SMB, "example"), name=cluster)) == name


@pytest.mark.parametrize("uses_gluster", [True, False])
@pytest.mark.parametrize(("name", "netbios_name"), [("office", "OFFICE"), ("", "NAS")])
def test_server_name_becomes_the_netbios_name(name: str, netbios_name: str, uses_gluster: bool) -> None:
    facts = fresh_facts(OFFICE) if uses_gluster else failover_facts()
    services = replace(facts.description.services, server_name=name)
    plan = plan_setup(replace(facts, description=replace(facts.description, services=services)))
    inputs = b"".join(step.command.stdin for step in plan.steps).decode()
    assert set(re.findall(r"netbios name = (\w+)", inputs)) == {netbios_name}


def test_addresses_are_saved_and_read_again() -> None:
    saved = format_description(parse_description(WITH_SMB, "example"))
    assert parse_description(saved, "saved").services.smb_addresses == ("10.0.0.201",)


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ('volume = "data"', "", "requires the setup to create a first volume"),
        ("10.0.0.201", "nas", "not an IPv4 address"),
        ('# virtual_ip = "10.0.0.100', 'virtual_ip = "10.0.0.201', "listed twice"),
    ],
)
def test_unusable_addresses_are_refused(old: str, new: str, message: str) -> None:
    with pytest.raises(InvalidInput, match=message):
        parse_description(WITH_SMB.replace(old, new), "example")
