"""How a failed migration names its files. The script runs on a log in GlusterFS's format."""

import subprocess
from pathlib import Path

from nasclustergui.core.command import Command, Result
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse
from nasclustergui.subsystems.gluster.rebalance.model import NotMovedList
from nasclustergui.subsystems.gluster.rebalance.not_moved import describe_not_moved
from nasclustergui.subsystems.gluster.rebalance.read import NOT_MOVED_SCRIPT, parse_not_moved
from tests.support.platforms import needs_linux


def describe(directory: Path, *messages: str) -> str:
    """Each message starts with its level."""
    line = "[2026-11-23 12:48:37.1 +0000] {} [MSGID: 109023] [dht-rebalance.c:1:function] 0-data-dht: {} \n"
    (directory / "data-rebalance.log").write_text("".join(line.format(text[0], text[2:]) for text in messages))
    script = NOT_MOVED_SCRIPT.replace("/var/log/glusterfs", str(directory))
    output = subprocess.check_output(["sh", "-c", script, "sh", "data", "10"], text=True)
    files = parse_not_moved(GlusterResponse(Command(("sh",)), Result(0, output), "node1"))
    return describe_not_moved(NotMovedList(files), "data")


@needs_linux("the script needs GNU grep")
def test_locked_file_of_the_last_run_is_named_with_its_remedy(tmp_path: Path) -> None:
    text = describe(
        tmp_path,
        "E migrate-data failed for /earlier [Input/output error]",
        "I Started running /usr/sbin/glusterfs",
        "W Migrate file failed: /.ctdb/lock: File has locks. Skipping file migration",
        "I File migration skipped for /.ctdb/lock.",
    )
    assert text.startswith("Not migrated: /.ctdb/lock (locked by a program). Close the locked files.")


@needs_linux("the script needs GNU grep")
def test_failures_are_not_hidden_by_skipped_files(tmp_path: Path) -> None:
    text = describe(
        tmp_path,
        *(f"I File migration skipped for /small{number}." for number in range(20)),
        "E Migrate file failed: /big: failed to migrate data",
        "E migrate-data failed for /big [No space left on device]",
        "E Migrate file failed: /a b lookup failed [Input/output error]",
        "I Dir:/gone renamed or removed. Skipping [No such file or directory]",
        "E Setxattr failed for /fixed [Operation not permitted]",
    )
    assert text.startswith(
        "Not migrated: /big (not enough space on the other bricks), /a b (in split-brain, or unreadable), "
        "/gone (changed during the migration), /fixed (Operation not permitted), /small0 and 9 more."
    )
    assert "data-rebalance.log" in text


@needs_linux("the script needs GNU grep")
def test_log_is_named_if_it_names_no_file(tmp_path: Path) -> None:
    assert describe(tmp_path).startswith("See /var/log/glusterfs/data-rebalance.log")
