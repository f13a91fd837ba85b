"""The commands that list and show people and groups."""

import json
from argparse import Namespace
from collections.abc import Callable
from typing import Any
from unittest.mock import Mock

import pytest

from nasclustergui.core.errors import NotFound, ServiceDown
from nasclustergui.core.job import Job
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.users import list_cli
from tests.support.people_states import IN_DOMAIN
from tests.support.shares import NODES, OFFICE, with_nodes

Run = Callable[..., Any]


@pytest.fixture
def run(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Run:
    def run_with_json(handler: Run, state: ShareState, **options: object) -> Any:
        monkeypatch.setattr(list_cli, "read_state", lambda _session: state)
        monkeypatch.setattr(list_cli, "run_query", lambda _session, title, query: query(Job(title)))
        handler(Mock(), Namespace(json=True, **options))
        return json.loads(capsys.readouterr().out)

    return run_with_json


def test_show_adds_to_what_list_has(run: Run) -> None:
    listed = run(list_cli.list_users, OFFICE, with_domain=False)[0]
    shown = run(list_cli.show_user, OFFICE, shown_name="alice")
    assert listed.items() <= shown.items()
    assert (shown["ids"]["node1"], shown["memberships"], shown["session_count"]) == (2001, ["sales"], 1)
    assert [(each["share"], each["rights"], each["granted_by"]) for each in shown["shares"]] == [
        ("manuals", "read", []),
        ("sales", "read-write", ["@sales"]),
        ("team", "read-write", []),
    ]
    assert (shown["sessions"][0]["id"], shown["open_files"][0]["id"]) == ("4711", "4711-7")
    assert shown["owned_files"][0]["size"] is None


def test_unreadable_sessions_are_null(run: Run) -> None:
    shown = run(list_cli.show_user, with_nodes(OFFICE, *NODES, sessions_error="timed out"), shown_name="bob")
    assert (shown["session_count"], shown["sessions"], shown["open_files"]) == (None, None, None)


def test_domain_accounts_are_listed_on_request(run: Run) -> None:
    assert [each["name"] for each in run(list_cli.list_users, IN_DOMAIN, with_domain=False)] == ["alice", "bob"]
    assert run(list_cli.list_users, IN_DOMAIN, with_domain=True)[-1]["domain"] == "AD.EXAMPLE"
    assert run(list_cli.show_group, IN_DOMAIN, shown_name="ad\\office staff")["shares"][0]["share"] == "office"
    with pytest.raises(NotFound):
        run(list_cli.show_user, IN_DOMAIN, shown_name="AD\\erin")
    with pytest.raises(ServiceDown):
        run(list_cli.show_user, with_nodes(IN_DOMAIN, *NODES, sessions_error="timed out"), shown_name="AD\\erin")
