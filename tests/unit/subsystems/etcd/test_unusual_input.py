"""Tests with unusual keys, values and files: control characters, text that editors alter, and binary data."""

import json
import os
from pathlib import Path

import pytest

from nasclustergui.console.exit_codes import Exit, exit_code
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.plan import Plan, Step
from nasclustergui.core.profile import Profile
from nasclustergui.core.script import to_script
from nasclustergui.keyvalue.changes.diff import summarize_value
from nasclustergui.keyvalue.keys.plans import excerpt, plan_save
from nasclustergui.keyvalue.keys.values import (
    MAX_LINE_LENGTH,
    ValueFormat,
    detect_format,
    to_editable_text,
    to_value,
)
from nasclustergui.keyvalue.prefixes import archive as files
from nasclustergui.keyvalue.prefixes.archive import KeyArchive, parse_archive
from nasclustergui.remote.etcd import txn as keys
from nasclustergui.remote.etcd.errors import CallContext, RpcFailed, to_store_error
from nasclustergui.remote.keyvalue.types import KeyValue, printable
from nasclustergui.subsystems.etcd.members.plans import compact_step
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from tests.support.platforms import needs_posix


def test_control_characters_are_escaped() -> None:
    assert printable(b"/a\x1b[2J\nb\xff") == r"/a\x1b[2J\nb\xff"
    assert printable("/a\u202egpj.exe") == r"/a\u202egpj.exe"
    assert printable("/ünï/日本 x") == "/ünï/日本 x"
    assert excerpt(b"v\x1b[2J") == summarize_value(b"v\x1b[2J") == r"v\x1b[2J"
    assert KeyValue(b"k", b"a\nb").text == "a\nb"


@pytest.mark.parametrize("value", ["\ufeffhello\n".encode(), b"x" * 300_000, b'{"a":"' + b"y" * 300_000 + b'"}'])
def test_text_that_the_editor_cannot_handle_is_shown_as_hex(value: bytes) -> None:
    assert to_editable_text(value, detect_format(b"k", value)).value_format is ValueFormat.BINARY


def test_values_in_a_plan_are_quoted() -> None:
    titles = [line.title for line in plan_save(b"/a", KeyValue(b"/a", b"one two", 1, 7), b"\xff", "lab").consequences]
    assert "“one two” changes to binary data, 1\u00a0B" in titles


def test_negative_number_of_kept_revisions_is_rejected() -> None:
    member = Member(id=1, name="node1", is_leader=True, revision=90)
    with pytest.raises(InvalidInput, match="must not be negative"):
        compact_step(EtcdState(members=(member,)), -1)


def test_long_json_in_one_line_is_still_shown_as_json() -> None:
    value = json.dumps(list(range(MAX_LINE_LENGTH)), separators=(",", ":")).encode()
    like = to_editable_text(value, ValueFormat.JSON)
    assert like.value_format is ValueFormat.JSON
    assert to_value(like.text, like) == value


HEAD = {"format": "nasclustergui-etcd-keys", "version": 1, "prefix": "/a/"}


@pytest.mark.parametrize(
    ("text", "name"),
    [
        (json.dumps(HEAD | {"keys": [{"key": "/a/b", "value": "\ud800"}]}), "x.json"),
        (json.dumps(HEAD | {"keys": [], "leased": [{"key": "/a/b", "value": "", "lease": "soon"}]}), "x.json"),
        ("[" * 50_000, "x.yaml"),
    ],
)
def test_damaged_files_are_rejected(text: str, name: str) -> None:
    with pytest.raises(InvalidInput, match="not a key export file"):
        parse_archive(text, name)


def test_infinite_revision_is_ignored() -> None:
    text = json.dumps(HEAD | {"keys": [], "revision": float("inf")})
    assert parse_archive(text, "x.json").revision == 0


@needs_posix("POSIX paths and file modes")
def test_export_does_not_replace_a_pipe(tmp_path: Path) -> None:
    pipe = tmp_path / "pipe"
    os.mkfifo(pipe)
    with pytest.raises(InvalidInput, match="device or a pipe"):
        files.save_archive(
            pipe, KeyArchive(prefix=b"/a/", unleased_keys=(), leased_keys=(), cluster="c", revision=1, exported_at=0.0)
        )
    assert pipe.is_fifo()


def test_exported_script_stops_if_a_transaction_fails() -> None:
    step = Step("Save /a", "", keys.put_if_unchanged_command("/a", "1", 7), "etcd")
    text = to_script(Plan("Save /a", "lab", (step,)), Profile("lab", ()))
    assert "*SUCCESS*) ;;" in text  # etcdctl prints FAILURE but exits with status 0


def test_permission_error_has_a_different_exit_code_than_no_connection() -> None:
    denied = RpcFailed("https://a", "PERMISSION_DENIED", "etcdserver: permission denied")
    gone = RpcFailed("https://a", "UNAVAILABLE", "failed to connect to all addresses")
    login = RpcFailed("https://a", "INVALID_ARGUMENT", "etcdserver: authentication failed, invalid user ID or password")
    codes = [exit_code(to_store_error([one], CallContext("u", "/a"))) for one in (denied, gone, login)]
    assert codes == [Exit.FAILED, Exit.UNREACHABLE, Exit.UNREACHABLE]
