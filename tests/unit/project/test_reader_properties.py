"""Seeded property tests for the YAML, JSON, TOML and recording readers, which must return the right value or reject the
input.
"""

import json
import math
import random
import shutil
import sqlite3
import struct
import tomllib
import zlib
from contextlib import closing, suppress
from pathlib import Path
from typing import Any

import pytest
import yaml
from hypothesis import given
from hypothesis import strategies as st

from nasclustergui.__main__ import main
from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.json_limits import MAX_DEPTH, LimitExceeded, check_json_limits
from nasclustergui.core.yaml_lines import YamlDocument
from nasclustergui.keyvalue.keys.values import json_error, yaml_error
from nasclustergui.local.toml_files import format_toml, parse_toml
from nasclustergui.recording.file import InvalidRecording, RecordedAnswer, RecordingFile, StreamEntry
from nasclustergui.recording.find import demo_files

TEXTS = st.text("ab \"'\\[]{},.:#&*=\nü", max_size=12)
TREES = st.recursive(TEXTS, lambda inner: st.lists(inner, max_size=4) | st.dictionaries(TEXTS, inner, max_size=4))
YAML_PARTS = ["&a ", "&b ", "*a ", "*b ", "<<: ", "k: ", "? ", "- ", "[", "]", "{", "}", ", ", "\n", "  ", "x", "'"]
YAML_PARTS += ["---\n", "!!bool ", "!!int ", "!!timestamp ", "\t", "\0", "\udce9"]


def count_values(tree: Any) -> int:
    children = tree.values() if isinstance(tree, dict) else tree if isinstance(tree, list) else ()
    return 1 + sum(map(count_values, children))


def depth(tree: Any) -> int:
    if not isinstance(tree, dict | list):
        return 0
    return 1 + max(map(depth, tree.values() if isinstance(tree, dict) else tree), default=0)


@given(TREES)
def test_yaml_value_limit_counts_aliases(tree: Any) -> None:
    data = {"first": tree, "again": [tree, tree]}  # PyYAML writes these as aliases.
    document = yaml.safe_dump(data)
    assert YamlDocument(document, count_values(data)).data == data
    with pytest.raises(InvalidInput, match=r"Line \d+: .* values"):
        YamlDocument(document, count_values(data) - 1)


@given(st.lists(st.dictionaries(st.sampled_from("abcd"), st.sampled_from("uvw")), min_size=3, max_size=3))
def test_merge_keys_match_pyyaml(mappings: list[dict[str, str]]) -> None:
    first, second, own = (", ".join(f"{key}: {value}" for key, value in each.items()) for each in mappings)
    document = f"one: &one {{{first}}}\ntwo: &two {{{second}}}\nboth: {{<<: [*one, *two], {own}}}\n"
    assert YamlDocument(document).data == yaml.safe_load(document)


def test_any_yaml_is_read_or_rejected() -> None:
    rng = random.Random(1)
    refused = 0
    for _attempt in range(3000):
        document = "".join(rng.choices(YAML_PARTS, k=rng.randint(1, 10)))
        assert isinstance(yaml_error(document), str)
        try:
            json.dumps(YamlDocument(document).data)
        except InvalidInput:
            refused += 1
    assert 0 < refused < 3000


def test_editor_rejects_exponential_aliases() -> None:
    lines = ["a0: &a0 {k: 1}", *(f"a{n}: &a{n} {{<<: [{f'*a{n - 1}, ' * 9}]}}" for n in range(1, 12))]
    assert yaml_error("\n".join(lines)).startswith("Line 6: With its aliases expanded, the file has more than")
    assert yaml_error("a: &a [*a]") == "Line 1: The alias *a refers to itself."
    assert yaml_error("a: &a {k: 1}\nb: {<<: *a}\n---\nc: 1\n") == ""
    assert json_error("[" * 60 + "]" * 60) == "The JSON document is nested more than 50 levels deep."


@given(TREES)
def test_json_depth_ignores_brackets_in_strings(tree: Any) -> None:
    levels = MAX_DEPTH - depth(tree)
    document = b"[" * levels + json.dumps(tree).encode() + b"]" * levels
    check_json_limits(document)
    with pytest.raises(LimitExceeded, match="levels"):
        check_json_limits(b'{"a":' + document + b"}")


@given(TEXTS)
def test_toml_strings_and_comments_do_not_count_as_nesting(part: str) -> None:
    value = (part + ".[") * 60
    assignment = format_toml({"a": value}).removesuffix("\n")
    document = f"{assignment} # {'.[' * 60}\nb = '''\n{'.[' * 60}'''\nc = [{'1.5, ' * 60}]\n"
    assert parse_toml(document, "profile") == tomllib.loads(document)


# ---- Recordings


def test_recording_round_trip(tmp_path: Path) -> None:
    rng = random.Random(2)
    # Together they exceed the block size limit.
    lengths = [rng.choice([0, 10, 5000, 3 * 2**20]) for _number in range(100)]
    pieces = [StreamEntry(100.0 + number, b"x" * length) for number, length in enumerate(lengths)]
    answers = [RecordedAnswer("node", "q", each.at, each.at, b"a" + rng.randbytes(50) * 9) for each in pieces]
    with closing(RecordingFile.create(tmp_path / "file", {})) as file:
        file.add(answers, {"stream": pieces})
    with closing(RecordingFile(tmp_path / "file")) as file:
        assert list(file.read_stream("stream", 0, math.inf)) == pieces
        assert list(file.answers_between(0, math.inf)) == answers


@pytest.mark.extended
def test_corrupted_recording_is_read_or_rejected(tmp_path: Path) -> None:
    path = tmp_path / "file"
    with closing(RecordingFile.create(path, {"span": [100, 200]})) as file:
        answers = [RecordedAnswer("node", f"q{number}", 100.0, 150.0, b'{"n": %d}' % number) for number in range(150)]
        file.add(answers, {"stream": [StreamEntry(100.0 + number, b"piece") for number in range(50)]})
    original = path.read_bytes()
    places = [place for place, byte in enumerate(original) if byte]
    rng = random.Random(3)
    refused = 0
    for _attempt in range(200):
        damaged = bytearray(original)
        damaged[rng.choice(places)] = rng.randrange(256)
        path.write_bytes(damaged)
        try:
            with closing(RecordingFile(path)) as file:
                file.time_span()
                assert all(said.body.startswith(b'{"n"') for said in file.answers_between(0, math.inf))
                list(file.read_stream("stream", 0, math.inf))
        except InvalidRecording:
            refused += 1
    assert 0 < refused < 200


def mutated(data: Any, rng: random.Random) -> Any:
    """Return the data with one part removed or replaced by a value of another type."""
    if isinstance(data, dict | list) and data and rng.random() < 0.8:
        place = rng.choice(list(data)) if isinstance(data, dict) else rng.randrange(len(data))
        if rng.random() < 0.15:
            del data[place]
        else:
            data[place] = mutated(data[place], rng)
        return data
    return rng.choice([None, "", "text", -1, 1e300, 10**400, math.nan, [], {}, [[]], {"class": "NodeError"}, True])


def mutate_recording(path: Path, rng: random.Random) -> None:
    """Corrupt a quarter of the latest responses that `status` reads, and one stream."""
    with closing(RecordingFile(path)) as file:
        asked = [(source, text) for source, text in file.requests() if text in ("state", "error", "link")]
        answers = [file.answer_at(*question, math.inf) for question in asked if rng.random() < 0.25]
        name = rng.choice(file.stream_names())
        first = next(file.read_stream(name, 0, math.inf))
    with closing(sqlite3.connect(path)) as database, database:
        for said in filter(None, answers):
            body = zlib.compress(json.dumps(mutated(json.loads(said.body), rng)).encode())
            number = database.execute("INSERT INTO answer (body) VALUES (?)", (body,)).lastrowid
            question = "SELECT id FROM question WHERE source = ? AND text = ?"
            database.execute(f"UPDATE said SET answer = ? WHERE question = ({question})", (number, *said[:2]))
        data = first.data[: rng.randrange(len(first.data))]
        with suppress(ValueError):
            data = json.dumps(mutated(json.loads(first.data), rng)).encode()
        block = zlib.compress(struct.pack("<dI", first.at, len(data)) + data)
        database.execute("UPDATE stream SET body = ? WHERE name = ?", (block, name))


@pytest.mark.parametrize("seed", range(12))
def test_malformed_recording_contents_do_not_crash(
    seed: int, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    path = tmp_path / "sent.nasrec"
    shutil.copyfile(demo_files()[0], path)
    mutate_recording(path, random.Random(seed))
    assert main(["--recording", str(path), "status"]) != Exit.BUG, capsys.readouterr().err
