"""Arguments from shells that leave "~" alone, or that turn Unix paths into Windows paths."""

import json
import os
from argparse import Namespace
from pathlib import Path
from types import SimpleNamespace

import pytest

from nasclustergui.__main__ import main
from nasclustergui.cli.arguments import build_parser
from nasclustergui.console import path_arguments
from nasclustergui.local.profiles import load_profile

CONVERTED = "C:/Program Files/Git/data"
LOCAL_ARGUMENTS = [
    ("etcd export prefix", "file"),
    ("etcd delete-prefix prefix --backup", "backup"),
    ("audit verify --file", "file"),
    ("monitoring dashboards", "folder"),
    ("monitoring grafana setup --upload --file", "file"),
    ("logs setup-loki node1 --upload --alloy-file", "alloy_file"),
    ("certificates renew-file", "file"),
    ("certificates import-ca ca.crt", "key"),
    ("status --cluster", "cluster"),
    ("--shot", "shot"),
]


def parse(command: str, *arguments: str) -> Namespace:
    argv = [*command.split(), *arguments]
    return build_parser("--json" in argv, argv).parse_args(argv)


@pytest.fixture
def git_bash(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(path_arguments, "sys", SimpleNamespace(platform="win32"))
    monkeypatch.setenv("MSYSTEM", "MINGW64")
    for name in ("MSYS_NO_PATHCONV", "MSYS2_ARG_CONV_EXCL"):
        monkeypatch.delenv(name, raising=False)


@pytest.mark.parametrize(("command", "dest"), LOCAL_ARGUMENTS)
def test_tilde_is_expanded_in_local_paths(command: str, dest: str) -> None:
    assert Path(getattr(parse(command, f"~{os.sep}name"), dest)) == Path.home() / "name"


def test_tilde_is_expanded_in_repeated_options() -> None:
    (file,) = parse("profile discover nas1 --identity=~/key").identity
    assert Path(file) == Path.home() / "key"


def test_tilde_is_kept_elsewhere() -> None:
    assert parse("etcd put key ~/value").value == "~/value"
    assert parse("k3s snapshot --folder ~/folder").folder == "~/folder"
    assert parse("incident ~draft.nasrec").file == "~draft.nasrec"


def test_profile_and_its_key_may_start_with_a_tilde() -> None:
    file = Path.home() / "a.toml"
    file.write_text(f"name = 'a'\n[[nodes]]\nname = 'n'\nhost = 'n'\nidentity_files = ['~{os.sep}key']\n")
    assert main(["profile", "check", f"~{os.sep}a.toml"]) == 0
    assert load_profile(file).nodes[0].identity_files == (str(Path.home() / "key"),)


@pytest.mark.usefixtures("git_bash")
class TestGitBash:
    @pytest.mark.parametrize(
        ("command", "argument"),
        [
            ("etcd delete --ensure", CONVERTED),
            ("etcd delete --", "A:/b"),
            ("etcd put key", f"DIR={CONVERTED}"),
            ("etcd put key", r"C:\msys64\srv;C:\msys64\data;ro"),
            ("restore files --volume data", CONVERTED),
            ("k3s snapshot --folder", CONVERTED),
            ("monitoring grafana setup --file", CONVERTED),
        ],
    )
    def test_converted_argument_is_refused(
        self, command: str, argument: str, capsys: pytest.CaptureFixture[str]
    ) -> None:
        with pytest.raises(SystemExit, match="2"):
            parse(command, argument)
        assert "MSYS2_ARG_CONV_EXCL" in capsys.readouterr().err

    def test_refusal_as_json(self, capsys: pytest.CaptureFixture[str]) -> None:
        with pytest.raises(SystemExit, match="2"):
            parse("etcd get --json", CONVERTED)
        assert json.loads(capsys.readouterr().out)["code"] == "invalid"

    @pytest.mark.parametrize(("command", "dest"), LOCAL_ARGUMENTS)
    def test_local_paths_are_accepted_in_both_forms(self, command: str, dest: str) -> None:
        for path in ("C:/Users/anna", "/c/Users/anna"):
            assert getattr(parse(command, path), dest) == "C:/Users/anna"

    @pytest.mark.parametrize("value", ["node1:/bricks/d1", "https://nas1/", r"C:\Users", "/c/key"])
    def test_other_values_are_unchanged(self, value: str) -> None:
        assert parse("etcd put key", value).value == value

    def test_local_command_is_unchanged(self) -> None:
        assert parse("etcd lock name --", CONVERTED, "~/a").argv == [CONVERTED, "~/a"]

    @pytest.mark.parametrize("setting", [("MSYS_NO_PATHCONV", "1"), ("MSYS2_ARG_CONV_EXCL", "*")])
    def test_windows_path_is_accepted_without_conversion(
        self, setting: tuple[str, str], monkeypatch: pytest.MonkeyPatch
    ) -> None:
        monkeypatch.setenv(*setting)
        assert parse("etcd delete", CONVERTED).key == CONVERTED


def test_windows_path_is_accepted_from_other_shells(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("MSYSTEM", raising=False)
    assert parse("etcd delete", CONVERTED).key == CONVERTED
