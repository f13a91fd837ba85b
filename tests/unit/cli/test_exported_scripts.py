"""The application's own commands in exported scripts can be parsed, also those that earlier releases wrote."""

import shlex
from pathlib import Path

import pytest

from nasclustergui.__main__ import _parse_arguments
from nasclustergui.core.command import Command
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.core.script import command_line
from nasclustergui.keyvalue.prefixes.plans import PrefixStats, plan_delete_prefix
from nasclustergui.subsystems.consul.commands import LIST_FAILING_CHECKS_ARGV

PROFILE = Profile("lab", (NodeProfile("node1", "10.0.0.1"),))


def parse(line: str) -> dict[str, object]:
    return vars(_parse_arguments(shlex.split(line.removeprefix("nasclustergui "))))


def test_prefix_deletion_names_its_cluster_before_its_arguments(tmp_path: Path) -> None:
    plan = plan_delete_prefix(PrefixStats(b"/apps/", revision=7, key_count=2), tmp_path / "keys.json", "lab")
    options = [parse(command_line(step.command, PROFILE, "")) for step in plan.steps]
    assert [(each["kind"], each["cluster"], each["prefix"]) for each in options] == [
        ("export", "lab", "/apps/"),
        ("delete-prefix", "lab", "/apps/"),
    ]


def test_consul_checks_of_an_earlier_release_are_listed() -> None:
    current = command_line(Command(LIST_FAILING_CHECKS_ARGV), PROFILE, "")
    assert parse("consul checks --failing --cluster lab") == parse(current)


def test_prefix_of_an_earlier_release_is_deleted() -> None:
    arguments = "--cluster lab --backed-up keys.json --yes --confirm /apps/ -- /apps/"
    assert parse(f"etcd del-prefix {arguments}") == parse(f"etcd delete-prefix {arguments}")


@pytest.mark.parametrize("line", ["consul checks", "etcd del-prefix /apps/"])
def test_earlier_name_is_otherwise_no_command(line: str, capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit, match="2"):
        parse(line)
    assert "Did you mean" in capsys.readouterr().err
