"""Plan steps that edit the active profile and its file."""

from pathlib import Path

import pytest

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.job import Job
from nasclustergui.core.profile import Profile
from nasclustergui.local.profile_edit import edit_profile_file
from nasclustergui.local.profiles import load_profile
from nasclustergui.session.profile_driver import ProfileDriver, parse_profile_edit

TEXT = """\
name = "office"

[[nodes]]
name = "node1"
host = "10.0.0.1" # rack A
role = "worker"

[etcd] # on the first
endpoints = [
  "https://10.0.0.1:2379", # the oldest
]
user = "nas"
"""


@pytest.fixture
def file(tmp_path: Path) -> Path:
    path = tmp_path / "office.toml"
    path.write_text(TEXT)
    return path


def test_endpoint_edits_preserve_rest_of_file(file: Path) -> None:
    edit_profile_file(file, parse_profile_edit(("endpoint", "add", "https://10.0.0.4:2379")))
    assert load_profile(file).etcd.endpoints == ("https://10.0.0.1:2379", "https://10.0.0.4:2379")
    text = file.read_text()
    assert "# rack A" in text
    assert "[etcd] # on the first" in text
    edit_profile_file(file, parse_profile_edit(("endpoint", "remove", "https://10.0.0.1:2379")))
    assert load_profile(file).etcd.endpoints == ("https://10.0.0.4:2379",)
    assert load_profile(file).etcd.user == "nas"


def test_last_endpoint_is_kept(file: Path) -> None:
    edit_profile_file(file, parse_profile_edit(("endpoint", "remove", "https://10.0.0.1:2379")))
    assert load_profile(file).etcd.endpoints == ("https://10.0.0.1:2379",)


def test_role_is_updated(file: Path) -> None:
    edit_profile_file(file, parse_profile_edit(("role", "node1", "manager")))
    assert load_profile(file).nodes[0].role == "manager"


def test_driver_parses_profile_command(file: Path) -> None:
    held = [load_profile(file)]

    def change(done: object) -> None:
        assert callable(done)
        held.append(done(held[-1]))

    driver = ProfileDriver(change)
    command = Command(("nasclustergui", "profile", "role", "node1", "manager"), needs_root=False)
    assert driver.run("", command, Job("x")).status == 0
    assert isinstance(held[-1], Profile)
    assert held[-1].nodes[0].role == "manager"
    with pytest.raises(InvalidInput):
        parse_profile_edit(("colour", "red"))
