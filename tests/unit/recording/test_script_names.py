"""A recording knows a script by its name: an edit keeps its results, and no other script gets them."""

import ast
import pickle
from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import replace
from functools import cache
from pathlib import Path

import pytest

import nasclustergui
from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.core.resources import Script, bundled_path, load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.recording.anonymize import word_replacer
from nasclustergui.recording.answers import command_key, playback_keys
from nasclustergui.recording.earlier_digests import EARLIER_DIGESTS
from nasclustergui.recording.playback_nodes import PlaybackNode
from tests.demo.walk.commands import read_commands, run_command
from tests.demo.walk.dead_ends import MISSING_DATA

LOADERS = ("load_script", "load_compact_script", "resource_text", "bundled_script")
SCRIPT = load_script("machine", "facts.sh")


def edited(script: Script) -> Script:
    return script.with_prelude("# edited\n")


def test_key_is_part_of_the_stored_format() -> None:
    assert command_key(shell(SCRIPT, "one")) == "sh -c '<841314e8393bb2ec>' sh one"


def test_editing_copying_and_anonymizing_keep_the_key() -> None:
    key = command_key(shell(SCRIPT))
    assert command_key(shell(edited(SCRIPT).with_constants(edited=1))) == key
    assert command_key(pickle.loads(pickle.dumps(shell(SCRIPT)))) == key
    assert word_replacer({"machine": "node1", "facts": "node2"})(key) == key


def test_different_queries_have_different_keys() -> None:
    commands = (
        shell(SCRIPT),
        shell(SCRIPT, "one"),
        shell(SCRIPT, "one\n"),
        shell(SCRIPT, stdin=b"one"),
        shell(SCRIPT + "echo one"),
        shell(SCRIPT + "echo two"),
        shell(SCRIPT.replace("echo", "true")),
        shell(Script(SCRIPT, name="other")),
    )
    assert len(set(map(command_key, commands))) == len(commands)


def test_playback_tries_the_name_then_the_text_then_earlier_digests() -> None:
    keys = playback_keys(shell(SCRIPT), {SCRIPT.name: ("0123456789abcdef",)})
    assert list(keys) == [command_key(shell(SCRIPT)), command_key(shell(str(SCRIPT))), "sh -c '<0123456789abcdef>' sh"]


@cache
def calls() -> tuple[ast.Call, ...]:
    sources = (path.read_text("utf-8") for path in Path(nasclustergui.__file__).parent.rglob("*.py"))
    trees = (ast.parse(source) for source in sources if "core.resources" in source or "core.node_library" in source)
    return tuple(node for tree in trees for node in ast.walk(tree) if isinstance(node, ast.Call))


def given_names() -> Iterator[str]:
    for call in calls():
        if ast.unparse(call.func) == "Script":
            values = (*call.args[1:], *(keyword.value for keyword in call.keywords))
            yield from (str(value.value) for value in values if isinstance(value, ast.Constant))


def loaded_files(node: ast.expr) -> tuple[str, ...]:
    is_loader = isinstance(node, ast.Call) and ast.unparse(node.func) in LOADERS
    return tuple(map(ast.unparse, node.args)) if isinstance(node, ast.Call) and is_loader else ()


@pytest.mark.extended
def test_given_names_are_unique() -> None:
    names = list(given_names())
    assert len(set(names)) == len(names) > 0
    assert not [name for name in names if bundled_path(name).is_file()]


@pytest.mark.extended
def test_file_is_completed_in_one_way_only() -> None:
    loads = Counter(map(loaded_files, calls()))
    methods = (call.func for call in calls() if isinstance(call.func, ast.Attribute))
    completed = {loaded_files(method.value) for method in methods if method.attr in ("with_prelude", "with_constants")}
    assert [files for files in completed if files and loads[files] > 1] == []


@pytest.mark.extended
def test_each_earlier_digest_belongs_to_one_existing_script() -> None:
    digests = [digest for digests in EARLIER_DIGESTS.values() for digest in digests]
    assert len(set(digests)) == len(digests)
    for name in EARLIER_DIGESTS.keys() - set(given_names()):
        folder, _slash, files = name.partition("/")
        assert all(bundled_path(folder, file).is_file() for file in files.split("+")), name


@pytest.mark.long
def test_demo_plays_after_every_script_was_edited(monkeypatch: pytest.MonkeyPatch) -> None:
    run = PlaybackNode.run
    texts: dict[str, set[str]] = defaultdict(set)

    def run_edited(node: PlaybackNode, command: Command, job: Job | None = None) -> Result:
        for word in command.argv:
            if isinstance(word, Script):
                texts[word.name].add(word)
        argv = tuple(edited(word) if isinstance(word, Script) else word for word in command.argv)
        return run(node, replace(command, argv=argv), job)

    monkeypatch.setattr(PlaybackNode, "run", run_edited)
    assert [line for line in read_commands() if MISSING_DATA.search(run_command(f"--demo {line}")[1])] == []
    assert texts.keys() >= {"machine/facts.sh", "share/permissions/acl.py"}
    assert [name for name, versions in texts.items() if len(versions) > 1] == []
