"""Tests that the earlier names of renamed `etcd` commands and options still work, but are not listed."""

import argparse

import pytest

from nasclustergui.subsystems.etcd import cli


def etcd_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="etcd")
    cli.add(parser)
    return parser


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("rescue nospace --keep 5", "recover nospace --keep 5"),
        ("rescue member node2", "recover member node2"),
        ("rescue majority node1", "recover force-new-cluster node1"),
        ("operation show --json", "cluster-lock show --json"),
        ("operation break --yes", "cluster-lock break --yes"),
        ("lease keep 1f", "lease keep-alive 1f"),
        ("import keys.json --equal", "import keys.json --delete-extra"),
    ],
)
def test_earlier_name_is_parsed_like_the_new_one(old: str, new: str) -> None:
    assert etcd_parser().parse_args(old.split()) == etcd_parser().parse_args(new.split())


@pytest.mark.parametrize(
    ("command", "old", "new"),
    [
        ("", "rescue", "recover"),
        ("", "operation", "cluster-lock"),
        ("recover", "majority", "force-new-cluster"),
        ("import", "--equal", "--delete-extra"),
    ],
)
def test_help_lists_only_the_new_name(command: str, old: str, new: str, capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit):
        etcd_parser().parse_args([*command.split(), "--help"])
    words = capsys.readouterr().out.split()
    assert new in words
    assert old not in words
