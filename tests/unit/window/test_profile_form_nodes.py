"""Parsing pasted host lists, and validating an incomplete profile."""

import pytest

from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.window.profile_form_node_model import parse_hosts
from nasclustergui.window.profile_form_nodes import MissingValue, form_problems


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("nas-1\nnas-2.example.org\n", [("nas-1", "nas-1"), ("nas-2", "nas-2.example.org")]),
        ("10.0.0.1, 10.0.0.2;10.0.0.3", [("node1", "10.0.0.1"), ("node2", "10.0.0.2"), ("node3", "10.0.0.3")]),
        ("# cluster\n10.0.0.1\tnas-1 nas-1.example.org # rack a\n", [("nas-1", "10.0.0.1")]),
        ("10.0.0.1   nas-1.example.org nas-1\n", [("nas-1", "10.0.0.1")]),
        ("nas-1 10.0.0.1\nnas-2 fd00::2\n", [("nas-1", "10.0.0.1"), ("nas-2", "fd00::2")]),
        ("10.0.0.1 10.0.0.2", [("node1", "10.0.0.1"), ("node2", "10.0.0.2")]),
        ("Name\tAddress\nnas-1\t10.0.0.1", [("nas-1", "10.0.0.1")]),
        ("nas-1\t10.0.0.1\troot\t22/tcp", [("nas-1", "10.0.0.1")]),
        ("fd00::1", [("node1", "fd00::1")]),
        ("nas.a.org nas.b.org", [("nas", "nas.a.org"), ("node1", "nas.b.org")]),
        ("\n  \n", []),
    ],
)
def test_common_host_list_formats_are_parsed(text: str, expected: list[tuple[str, str]]) -> None:
    assert [(node.name, node.host) for node in parse_hosts(text)] == expected


def test_logins_keep_user_and_port() -> None:
    first, second = parse_hosts("root@10.0.0.1:2222 ssh://admin@[fd00::1]:22/")
    assert first == NodeProfile("node1", "10.0.0.1", "root", 2222)
    assert second == NodeProfile("node2", "fd00::1", "admin", 22)


def test_spreadsheet_rows_are_parsed_and_the_header_skipped() -> None:
    text = "Name\tAddress\tUser\tPort\tRack\tRole\tJump\nnas-1\t10.0.0.1\troot\t22\tA\tManager\tgate\nnas-2\t10.0.0.2\n"
    assert parse_hosts(text) == (
        NodeProfile(name="nas-1", host="10.0.0.1", user="root", port=22, rack="A", role="manager", jump="gate"),
        NodeProfile("nas-2", "10.0.0.2"),
    )


def test_generated_names_avoid_taken_ones() -> None:
    assert [node.name for node in parse_hosts("10.0.0.9", taken_names=["node1", "node2"])] == ["node3"]


def test_empty_values_are_missing_rather_than_invalid() -> None:
    empty = form_problems(Profile("", ()))
    assert [str(problem) for problem in empty] == ["Enter a name for the cluster.", "Add at least one node."]
    half = form_problems(Profile("x", (NodeProfile("a", ""), NodeProfile("", "10.0.0.2"), NodeProfile("", "", "root"))))
    assert [str(problem) for problem in half if isinstance(problem, MissingValue)] == [
        "Node a has no address.",
        "The node at 10.0.0.2 has no name.",
        "Node 3 in the list has no name.",
        "Node 3 in the list has no address.",
    ]


def test_duplicate_cluster_name_is_a_problem() -> None:
    profile = Profile("Fra", (NodeProfile("a", "10.0.0.1"),))
    assert [str(problem) for problem in form_problems(profile, ["fra"])] == ["A cluster named “Fra” already exists."]
    assert form_problems(profile, ["other"]) == ()
