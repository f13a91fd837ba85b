"""The `help` command."""

import json

import pytest

from nasclustergui.__main__ import main


def test_topics_are_listed_and_printed(capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["help", "--json"]) == 0
    assert {"topic": "quotas", "chapter": "Storage", "title": "Quotas"} in json.loads(capsys.readouterr().out)
    assert main(["help", "command-line"]) == 0
    assert "## Exit status" in capsys.readouterr().out


def test_unknown_topic_names_related_ones(capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["help", "quota"]) != 0
    assert "These topics mention it: quotas" in capsys.readouterr().err
