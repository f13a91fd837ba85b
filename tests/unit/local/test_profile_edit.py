"""Editing a profile file preserves everything else that the user wrote."""

from dataclasses import replace
from pathlib import Path

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.profile import NodeProfile, Profile, with_node, with_role, without_node
from nasclustergui.local.profile_edit import edit_profile_file
from nasclustergui.local.profiles import load_profile, save_profile

TEXT = """\
# The cluster in the cellar
name = "office"   # as on the door

[ssh]
user = "admin"

[[nodes]]
name = "node1"
host = "10.0.0.1" # rack A

# the noisy one
[[nodes]]
name = "node2"
host = "10.0.0.2"

# etcd runs on the first three
[etcd]
endpoints = ["https://10.0.0.1:2379"]
"""
NEW = NodeProfile("node5", "10.0.0.5", rack="B", role="worker", port=2222)


def add_node(path: Path, node: NodeProfile) -> Profile:
    return edit_profile_file(path, lambda profile: with_node(profile, node))


def remove_node(path: Path, name: str) -> Profile:
    return edit_profile_file(path, lambda profile: without_node(profile, name))


@pytest.fixture
def path(tmp_path: Path) -> Path:
    file = tmp_path / "office.toml"
    file.write_text(TEXT)
    return file


def test_node_is_appended_and_nothing_else_changes(path: Path) -> None:
    before = load_profile(path)
    profile = add_node(path, NEW)
    assert profile == load_profile(path) == replace(before, nodes=(*before.nodes, NEW))
    section = '\n[[nodes]]\nname = "node5"\nhost = "10.0.0.5"\nport = 2222\nrack = "B"\nrole = "worker"\n'
    assert path.read_text() == TEXT.replace("\n# etcd runs", section + "\n# etcd runs")


def test_removing_added_node_restores_file(path: Path) -> None:
    add_node(path, NEW)
    profile = remove_node(path, "node5")
    assert path.read_text() == TEXT
    assert profile == load_profile(path)


def test_removing_node_deletes_only_its_section(path: Path) -> None:
    remove_node(path, "node1")
    text = path.read_text()
    assert "node1" not in text
    assert '# the noisy one\n[[nodes]]\nname = "node2"' in text
    assert "# etcd runs on the first three\n[etcd]" in text


def test_file_that_ends_with_nodes(path: Path) -> None:
    path.write_text(TEXT.partition("\n# etcd")[0].rstrip())
    add_node(path, NEW)
    assert [node.name for node in load_profile(path).nodes] == ["node1", "node2", "node5"]
    remove_node(path, "node5")
    remove_node(path, "node2")
    assert [node.name for node in load_profile(path).nodes] == ["node1"]


def test_nodes_as_inline_tables(path: Path) -> None:
    path.write_text('name = "office"\nnodes = [{name = "node1", host = "10.0.0.1"}]\n')
    add_node(path, NEW)
    assert [node.name for node in load_profile(path).nodes] == ["node1", "node5"]
    remove_node(path, "node1")
    assert [node.name for node in load_profile(path).nodes] == ["node5"]


@pytest.mark.parametrize(
    ("node", "why"),
    [
        (NodeProfile("node1", "10.0.0.9"), "Two nodes are named"),
        (NodeProfile("node9", "10.0.0.1"), "Two nodes use the host"),
        (NodeProfile("-rf", "10.0.0.9"), "is not a valid node name"),
        (NodeProfile("node9", "$(reboot)"), "is not a valid host"),
    ],
)
def test_invalid_node_leaves_file_unchanged(path: Path, node: NodeProfile, why: str) -> None:
    with pytest.raises(InvalidInput, match=why):
        add_node(path, node)
    assert path.read_text() == TEXT


def test_unknown_node_is_ignored_and_last_node_is_kept(path: Path) -> None:
    remove_node(path, "node7")
    assert path.read_text() == TEXT
    remove_node(path, "node1")
    with pytest.raises(InvalidInput, match="The profile has no nodes"):
        remove_node(path, "node2")


def test_role_change_is_saved(path: Path) -> None:
    wanted = with_role(load_profile(path), "node2", "edge")
    assert edit_profile_file(path, lambda profile: with_role(profile, "node2", "edge")) == wanted == load_profile(path)


def test_role_change_keeps_comments(path: Path) -> None:
    edit_profile_file(path, lambda profile: with_role(profile, "node1", "edge"))
    assert path.read_text() == TEXT.replace("# rack A\n", '# rack A\nrole = "edge"\n')


def test_removing_last_node_keeps_comments(path: Path) -> None:
    remove_node(path, "node2")
    assert path.read_text() == TEXT.replace('[[nodes]]\nname = "node2"\nhost = "10.0.0.2"\n', "")


def test_endpoint_change_keeps_comments(path: Path) -> None:
    endpoints = ("https://10.0.0.2:2379",)
    edit_profile_file(path, lambda profile: replace(profile, etcd=replace(profile.etcd, endpoints=endpoints)))
    assert path.read_text() == TEXT.replace("10.0.0.1:2379", "10.0.0.2:2379")


def test_missing_etcd_section_is_appended(path: Path) -> None:
    etcd = load_profile(path).etcd
    path.write_text(TEXT.partition("\n# etcd")[0])
    edit_profile_file(path, lambda profile: replace(profile, etcd=etcd))
    assert path.read_text() == TEXT.replace("# etcd runs on the first three\n", "")


def test_unchanged_paths_keep_their_tilde(path: Path) -> None:
    path.write_text(TEXT.replace('user = "admin"', 'known_hosts = "~/hosts"'))
    add_node(path, NEW)
    assert 'known_hosts = "~/hosts"' in path.read_text()


def test_reordered_nodes_are_saved(path: Path) -> None:
    edit_profile_file(path, lambda profile: replace(profile, nodes=profile.nodes[::-1]))
    assert [node.name for node in load_profile(path).nodes] == ["node2", "node1"]


def test_balancers_line_follows_name_and_is_removed_when_empty(path: Path) -> None:
    def balance(*names: str) -> Profile:
        return edit_profile_file(path, lambda profile: replace(profile, balancers=names))

    assert balance("node1", "node2") == load_profile(path)
    assert path.read_text() == TEXT.replace("the door\n", 'the door\nbalancers = ["node1", "node2"]\n')
    assert remove_node(path, "node1").balancers == ("node2",)
    assert '# the noisy one\n[[nodes]]\nname = "node2"' in path.read_text()
    balance()
    assert "balancers" not in path.read_text()


def test_balancer_must_be_node_of_profile(path: Path) -> None:
    with pytest.raises(InvalidInput, match="no node “node7”"):
        edit_profile_file(path, lambda profile: replace(profile, balancers=("node7",)))
    assert path.read_text() == TEXT


def test_saving_a_whole_profile_keeps_the_comments(tmp_path: Path) -> None:
    path = tmp_path / "office.toml"
    path.write_text(TEXT)
    save_profile(replace(load_profile(path), name="cellar"), path)
    assert path.read_text() == TEXT.replace('"office"', '"cellar"')
