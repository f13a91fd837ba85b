"""Run the parsers over a directory of recorded responses: `python -m tests.recorded.check gluster DIR`.

Prints one line per recording: its name, a tab, and `ok`, `error: CLASS: MESSAGE` (rejected or unparsable) or `CRASH: …`
(a bug). The exit status is 1 if anything crashed. `--record` also writes the lines to DIR/EXPECTED.tsv, which the tests
compare against; review the diff before committing it.
"""

import argparse
import re
import sys
from collections.abc import Callable
from pathlib import Path

from nasclustergui.core.errors import NasError
from nasclustergui.subsystems.gluster.commands import heal, misc, peers, status, tasks, volumes
from nasclustergui.subsystems.gluster.commands.changes import require_change_succeeded
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse, plain_text_or_raise
from tests.recorded.folder import Recording, recordings


def parsed(answer: GlusterResponse) -> object:
    """Parse a gluster response as the application does. Commands it never queries are treated as changes."""
    words = " ".join(answer.command_arguments)
    xml = "--xml" in answer.command.argv
    for pattern, parser in READERS if xml else PLAIN_READERS:
        if re.match(pattern, words):
            return parser(answer)
    return require_change_succeeded(answer)


def gluster(recording: Recording) -> object:
    """Parse a recorded gluster response."""
    return parsed(GlusterResponse(recording.command, recording.result, recording.node))


READERS: tuple[tuple[str, Callable[[GlusterResponse], object]], ...] = (
    (r"--version", misc.parse_version),
    (r"pool list|peer status", peers.parse_peers),
    (r"volume info", volumes.parse_volumes),
    (r"volume status", status.parse_status),
    (r"volume rebalance .*(status|stop)$", tasks.parse_rebalance),
    (r"volume remove-brick .*(status|stop)$", tasks.parse_remove_brick),
    (r"volume heal \S+ info", heal.parse_heal_info),
    (r"volume heal \S+ statistics heal-count", heal.parse_heal_count),
    (r"volume heal \S+ statistics", heal.parse_crawls),
    (r"volume set help-xml", misc.parse_option_help),
    (r"get-state|volume (clear-locks|help|set help)", plain_text_or_raise),
)
PLAIN_READERS: tuple[tuple[str, Callable[[GlusterResponse], object]], ...] = (
    (r"--version", misc.parse_version),
    (r"volume info", volumes.parse_volumes_plain),
    (r"volume heal \S+ info", heal.parse_heal_info_plain),
    *READERS[7:9],
)


EXPECTED = "EXPECTED.tsv"
SUBSYSTEMS: dict[str, Callable[[Recording], object]] = {"gluster": gluster}


def verdict(subsystem: str, recording: Recording) -> str:
    """Return `ok`, `error: …` or `CRASH: …` as one line."""
    try:
        SUBSYSTEMS[subsystem](recording)
    except NasError as error:
        return _line(f"error: {type(error).__name__}: {error}")
    except Exception as error:  # finding crashes is the purpose
        return _line(f"CRASH: {type(error).__name__}: {error}")
    return "ok"


def check(subsystem: str, folder: Path) -> dict[str, str]:
    """Return the verdict of each recording."""
    return {recording.name: verdict(subsystem, recording) for recording in recordings(folder)}


def main(arguments: list[str] | None = None) -> int:
    parser = argparse.ArgumentParser(prog="python -m tests.recorded.check", description=__doc__)
    parser.add_argument("subsystem", choices=sorted(SUBSYSTEMS))
    parser.add_argument("folder", type=Path)
    parser.add_argument("--record", action="store_true", help=f"also write them to DIR/{EXPECTED}")
    wanted = parser.parse_args(arguments)
    if not wanted.folder.is_dir():
        parser.error(f"{wanted.folder} is not a directory")
    sys.stdout.reconfigure(errors="backslashreplace")  # type: ignore[union-attr]
    lines = [f"{name}\t{said}" for name, said in check(wanted.subsystem, wanted.folder).items()]
    print("\n".join(lines))
    if wanted.record:
        (wanted.folder / EXPECTED).write_text("\n".join(lines) + "\n", encoding="utf-8")
    return int(any("\tCRASH" in line for line in lines))


def _line(text: str) -> str:
    return " ".join(text.encode("utf-8", "backslashreplace").decode().split())


if __name__ == "__main__":
    sys.exit(main())
