"""Oversized, recursive and malformed files are rejected with their cause, in a process limited to 2 GB of address
space.

The CPU time limit only ends runs that would otherwise never end.
"""

import json
import os
import shutil
import sqlite3
import struct
import subprocess
import sys
import zlib
from collections.abc import Callable
from contextlib import closing
from pathlib import Path

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.recording.find import demo_files

pytestmark = [
    pytest.mark.extended,
    pytest.mark.skipif(sys.platform != "linux", reason="needs Linux's limit of address space"),
]

MIB = 2**20
LIMITED = """
import resource, runpy
resource.setrlimit(resource.RLIMIT_AS, (2 * 2**30, 2 * 2**30))
resource.setrlimit(resource.RLIMIT_CPU, (120, 120))
runpy.run_module("nasclustergui", run_name="__main__")
"""
SERVICE = "services:\n  web:\n    image: web:1\n"
UNREADABLE = "cannot be read as a recording"
Writer = Callable[[Path], object]


def run_rejected(home: Path, *arguments: str) -> str:
    """Run the command line, which must neither succeed nor crash, and return all of its output."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("XDG_", "NASCLUSTERGUI"))}
    environment |= {"HOME": str(home), "LANG": "C.UTF-8", "LANGUAGE": "en", "MALLOC_ARENA_MAX": "2"}
    command = [sys.executable, "-c", LIMITED, *arguments]
    done = subprocess.run(command, capture_output=True, text=True, env=environment, check=False)
    printed = (done.stdout + done.stderr).replace("\xa0", " ")
    assert done.returncode >= 0, printed
    assert done.returncode != Exit.BUG, printed
    assert done.returncode != Exit.OK or "status" in arguments, printed  # `status` reports what it could not read
    return printed


def text(content: str) -> Writer:
    return lambda path: path.write_text(content)


def repeated(before: str, part: str, times: int, after: str = "") -> Writer:
    return lambda path: path.write_text(before + part * times + after)


def sparse(length: int) -> Writer:
    def write(path: Path) -> None:
        with path.open("wb") as file:
            file.truncate(length)

    return write


def exponential_yaml(first: str, form: str, levels: int = 20) -> str:
    """Return YAML in which each anchor repeats the previous one four times."""
    lines = [f"x-0: &level0 {first}"]
    lines += [f"x-{n}: &level{n} " + form % ", ".join([f"*level{n - 1}"] * 4) for n in range(1, levels)]
    return "\n".join(lines) + "\n"


def with_env_file(path: Path) -> None:
    path.with_name("large.env").write_text("".join(f"NAME{n}={'v' * 500}\n" for n in range(5000)))
    path.write_text(SERVICE + "    env_file: large.env\n")


COMMANDS = {
    "stack": ("--demo", "docker", "stack", "diff", "FILE", "shop"),
    "keys": ("--demo", "etcd", "import", "FILE", "--dry-run"),
    "profile": ("profile", "check", "FILE"),
}
FILES: dict[str, tuple[str, Writer, str]] = {
    "merge keys": ("stack.yml", text(exponential_yaml("{}", "{<<: [%s]}") + SERVICE), "more than 100,000 values"),
    "merges itself": ("stack.yml", text("x-base: &base\n  <<: *base\n" + SERVICE), "Line 2: The alias *base refers"),
    "large env_file": ("stack.yml", with_env_file, "1.0 MiB"),
    "compose from a device": ("stack.yml", lambda path: path.symlink_to("/dev/zero"), "not a regular file"),
    "aliases": ("keys.yaml", text(exponential_yaml("[a, b]", "[%s]")), "more than 400,100 values"),
    "repeated text": ("keys.yaml", repeated(f"a: &a {'x' * MIB}\nb: [", "*a, ", 5000, "]"), "repeat more than 16"),
    "deep YAML": ("keys.yaml", repeated("", "[", 200_000), "more than 50 levels"),
    "deep JSON": ("keys.json", repeated("", '{"a":', 200_000), "more than 50 levels"),
    "many JSON values": ("keys.json", repeated("[", "{},", 10_000_000, "{}]"), "more than 3,000,000 values"),
    "large import": ("keys.json", sparse(1000 * MIB), "the limit for key export files is 128.0 MiB"),
    "import from a pipe": ("keys.json", os.mkfifo, "empty pipe"),
    "dotted key": ("profile.toml", repeated("", "part.", 50_000, "end = 1"), "more than 16 parts"),
    "dotted table": ("profile.toml", repeated("[", '"=#" . ', 50_000, "end]"), "more than 16 parts"),
    "deep TOML": ("profile.toml", repeated("a = ", "[", 50_000), "more than 50 levels"),
    "large profile": ("profile.toml", sparse(3000 * MIB), "limit is 1.0 MiB"),
}


@pytest.mark.parametrize("case", FILES)
def test_files(case: str, tmp_path: Path) -> None:
    name, write, cause = FILES[case]
    path = tmp_path / name
    write(path)
    arguments = [str(path) if word == "FILE" else word for word in COMMANDS[path.stem]]
    assert cause in run_rejected(tmp_path, *arguments)


def include_chain(path: Path) -> None:
    """Write includes without a cycle in which the last file is read 8**12 times."""
    path.write_text("Include part0\n")
    for number in range(12):
        path.with_name(f"part{number}").write_text(f"Include part{number + 1}\n" * 8)
    path.with_name("part12").write_text("Port 22\n" * 100)


@pytest.mark.parametrize(
    ("write", "cause"),
    [
        (text("Host other\n  Include con*\n  Include config\n"), "includes itself"),
        (include_chain, "more than 200,000 lines"),
        (sparse(3000 * MIB), "limit of 4.0 MiB"),
        (os.mkfifo, "not a regular file"),
    ],
)
def test_ssh_config(write: Writer, cause: str, tmp_path: Path) -> None:
    (tmp_path / ".ssh").mkdir()
    write(tmp_path / ".ssh" / "config")
    assert cause in run_rejected(tmp_path, "profile", "route", "localhost")


def test_audit_log_without_line_ends(tmp_path: Path) -> None:
    path = tmp_path / ".local/share/nasclustergui/audit.jsonl"
    path.parent.mkdir(parents=True)
    sparse(3000 * MIB)(path)
    assert "limit of 16.0 MiB" in run_rejected(tmp_path, "audit", "verify")


def compression_bomb(megabytes: int) -> bytes:
    packer = zlib.compressobj()
    first = packer.compress(bytes(MIB)) + packer.flush(zlib.Z_FULL_FLUSH)
    further = packer.compress(bytes(MIB)) + packer.flush(zlib.Z_FULL_FLUSH)
    return first + further * (megabytes - 1)


def sql(statement: str, *values: object) -> Writer:
    def change(path: Path) -> None:
        with closing(sqlite3.connect(path)) as database, database:
            database.execute(statement, values) if values else database.executescript(statement)

    return change


def answer(question: str, packed: bytes) -> Writer:
    def change(path: Path) -> None:
        sql("INSERT INTO answer (id, body) VALUES (-1, ?)", packed)(path)
        sql("UPDATE said SET answer = -1 WHERE question IN (SELECT id FROM question WHERE text = ?)", question)(path)

    return change


def about(name: str, value: object) -> Writer:
    return sql("REPLACE INTO about VALUES (?, ?)", name, json.dumps(value))


def audit_stream(packed: bytes) -> Writer:
    return sql("UPDATE stream SET body = ? WHERE name = 'audit'", packed)


def piece(data: bytes) -> bytes:
    return zlib.compress(struct.pack("<dI", 1e9, len(data)) + data)


ENDLESS_VIEW = """
DROP TABLE about;
CREATE VIEW about AS WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n) SELECT i name, 1 value FROM n
"""
RECORDINGS: dict[str, tuple[Writer, str]] = {
    "answer unpacks to 3 GB": (answer("state", compression_bomb(3000)), "larger than 64.0 MiB when decompressed"),
    "stream unpacks to 3 GB": (audit_stream(compression_bomb(3000)), "larger than 64.0 MiB when decompressed"),
    "millions of empty pieces": (audit_stream(compression_bomb(60)), "more than 2,000,000 entries"),
    "deep answer": (answer("state", zlib.compress(b'{"a":' * 50_000)), "more than 50 levels"),
    "endless view": (sql(ENDLESS_VIEW), "tables do not match the recording format"),
    "span": (about("span", [1, "soon"]), "“span” is not a valid time"),
    "opens at": (about("opens_at", [3]), "“opens_at” is not a valid time"),
    "far future": (sql("UPDATE said SET until = 1e300"), "invalid time"),
    "profile": (about("profile", "a." * 30_000 + "a = 1"), "more than 16 parts"),
    "link": (answer("link", zlib.compress(b'{"error": 5}')), UNREADABLE),
    "error": (answer("error", zlib.compress(b"[1]")), UNREADABLE),
    "audit entry": (audit_stream(piece(b'"text"')), UNREADABLE),
    "large file": (lambda path: os.truncate(path, 2000 * MIB), "limit of 1.0 GiB"),
}


@pytest.mark.parametrize("case", RECORDINGS)
def test_recordings(case: str, tmp_path: Path) -> None:
    change, cause = RECORDINGS[case]
    path = tmp_path / "sent.nasrec"
    shutil.copyfile(demo_files()[0], path)
    change(path)
    printed = run_rejected(tmp_path, "--recording", str(path), "status")
    assert cause in printed
    assert "Healthy" not in printed
