"""Everything that scripts for earlier releases rely on still exists.

See `tests.recorded.released` for the list and its notation.
"""

import os
import re
import sys
import tomllib
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

import pytest

import nasclustergui
from nasclustergui.core.errors import NasError
from nasclustergui.local import profiles
from tests.recorded.examples import NAME, PACKAGE
from tests.recorded.offline import Offline, documents
from tests.recorded.released import (
    expand_sets,
    is_planned,
    lost_names,
    lost_words,
    offered_commands,
    offered_statuses,
    offline,
    released,
)

pytestmark = pytest.mark.extended

RELEASED = released()
SOURCE = Path(nasclustergui.__file__).parent


@pytest.fixture
def program(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Iterator[Offline]:
    instance = offline(monkeypatch, tmp_path)
    before = set(sys.modules)
    yield instance
    late = [name for name in sys.modules.keys() - before if name.startswith(PACKAGE)]
    assert not late, f"These would keep what stands in for a cluster. Import them where Offline is made: {late}"


def assert_nothing_lost(lost: Iterable[str]) -> None:
    """Fail and list all of `lost`, unless it is empty."""
    if found := list(lost):
        advice = "Scripts that were written for an earlier release need this. Keep it, beside what is new:"
        pytest.fail("\n  ".join([advice, *found]), pytrace=False)


def test_released_commands_and_options_still_exist() -> None:
    offered = offered_commands()
    known = RELEASED["commands"]
    assert_nothing_lost(f"“{command}” is no command" for command in known if command not in offered)
    assert_nothing_lost(
        f"{command}: {item}"
        for command, words in known.items()
        for item in lost_words(expand_sets(words, RELEASED["sets"]), offered[command])
    )


@pytest.mark.parametrize(
    ("before", "now", "lost"),
    [
        ("NAME --json", "NAME FILE? --json --quiet", []),
        ("NAME WORD+", "WORD*", []),
        ("--kind={a,b} --n=N!", "--kind=KIND --n=NUMBER", []),
        ("NAME", "NAME FILE", ["“NAME” became “NAME FILE”"]),
        ("{a,b}? --json", "{a}? --jsonl", ["{a,b}? became {a}?", "--json is not known"]),
        ("--role=ROLE+ --all", "--role=ROLE --all=N", ["--role ROLE+ became --role ROLE", "--all became --all N"]),
        ("--n=N", "--n=N! --to=TO!", ["--n is needed", "--to is needed"]),
    ],
)
def test_incompatible_argument_changes_are_detected(before: str, now: str, lost: list[str]) -> None:
    assert list(lost_words(before.split(), now.split())) == lost


def test_free_form_arguments_still_produce_plans(program: Offline) -> None:
    assert_nothing_lost(f"“{line}” brings about no plan" for line in RELEASED["plans"] if not is_planned(program, line))


def test_released_json_fields_still_exist(program: Offline) -> None:
    answers = RELEASED["answers"].items()
    assert_nothing_lost(
        f"{line} --json: {item}" for line, names in answers for item in lost_names(program, line, names)
    )


def test_exit_codes_and_error_fields_are_unchanged(program: Offline) -> None:
    offered = offered_statuses(program)
    known = RELEASED["statuses"].items()
    assert_nothing_lost(f"{how}: exit status {n}, not {offered.get(how)}" for how, n in known if offered.get(how) != n)
    _status, out = program.run(["etcd", "compact", "--json"], fault=program.examples.of(NasError))
    assert_nothing_lost(
        f"“{name}” is missing in the JSON of an error"
        for name in RELEASED["refusal"].split()
        if name not in documents(out)[0]
    )


def test_released_profile_settings_are_still_read(program: Offline) -> None:
    file = Path("released_profile.toml")
    text = file.read_text(encoding="utf-8")
    for environment in ("prod", "test", "lab"):
        file.write_text(text.replace('"lab"', f'"{environment}"'), encoding="utf-8")
        status, out = program.run(["profile", "check", file.name, "--json"])
        assert_nothing_lost([out] if status else [])
    read = repr(profiles.read_profile(file))
    assert_nothing_lost(
        f"“{value}” of the profile is not read" for value in _values(tomllib.loads(text)) if value not in read
    )


def _values(data: Any) -> Iterator[str]:
    if isinstance(data, dict | list):
        for item in data.values() if isinstance(data, dict) else data:
            yield from _values(item)
    else:
        yield str(data)


def test_environment_variables_still_work(program: Offline) -> None:
    sources = [*SOURCE.rglob("*.py"), SOURCE.parent / "run"]
    named = set(re.findall(r"\b[A-Z][A-Z_]+\b", "\n".join(file.read_text(encoding="utf-8") for file in sources)))
    assert_nothing_lost(f"{name} has no effect" for name in RELEASED["variables"].split() if name not in named)
    program.run(["etcd", "lock", NAME, "--", "sh", "-c", 'echo "$ETCD_LOCK_KEY $ETCD_LOCK_REV" > told'])
    assert Path("told").read_text() == f"{NAME} 5\n"


@pytest.mark.skipif(sys.platform != "linux", reason="other systems have other folders")
def test_file_locations_are_unchanged(program: Offline) -> None:
    (profile,) = documents(program.run(["profile", "list", "--json"])[1])[0]
    assert profile["file"] == f"{os.environ['XDG_CONFIG_HOME']}/nasclustergui/clusters/{NAME}.toml"
    (record,) = documents(program.run(["audit", "verify", "--json"])[1])
    assert record["file"] == f"{os.environ['XDG_DATA_HOME']}/nasclustergui/audit.jsonl"
