"""Run the tests; see docs/testing.md.

(nothing)          static checks, unit and GUI tests, each subsystem once, and a setup, rebuild and restore
quick              those of them that need no lab
extended           the other tests that are not long
budget             as many further parts as fit into --minutes: those of recent changes, then a rotating choice
changed [COMMIT]   the parts that test what differs from COMMIT (default: the last pushed one)
all                everything, including the long scenarios
PART…              these parts with their long tests, such as unit, lab/shares or 'lab/backup_*'
"""

import argparse
import math
import os
import re
import signal
import sys
import textwrap
import time
from collections.abc import Mapping, Sequence

from tests.tools.budget import RECENT_HOURS, further_parts, select_for_budget
from tests.tools.checkout import Checkout, GitError
from tests.tools.history import FOLDER, History
from tests.tools.parts import PART_GOAL_MINUTES, ROOT, Part
from tests.tools.results import PartResult
from tests.tools.runner import run_with_retry
from tests.tools.selection import select_for_changes, select_parts, select_shard
from tests.tools.time_limit import Budget, TimeLimit


def build_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="./run test", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add = parser.add_argument
    add("words", nargs="*", metavar="TIER|PART")
    add("--resume", action="store_true", help="run only what is owed: failed parts first, then the stalest")
    add("--status", action="store_true", help="run nothing, and list what is owed")
    add("--since", metavar="COMMIT", help="with these two: a pass at COMMIT or a later one counts as well")
    add("--minutes", type=_minutes, default=math.inf, metavar="N", help="start no part after N minutes")
    add("--shard", type=_shard, metavar="I/N", help="take only share I of N")
    return parser


def _minutes(text: str) -> float:
    if not re.fullmatch(r"\d*\.?\d+", text) or not float(text):
        raise argparse.ArgumentTypeError(f"“{text}” is not a positive number")
    return float(text)


def _shard(text: str) -> tuple[int, int]:
    match = re.fullmatch(r"(\d+)/(\d+)", text)
    if not match or not 1 <= int(match[1]) <= int(match[2]):
        raise argparse.ArgumentTypeError(f"“{text}” is not a shard; those of four are 1/4 to 4/4")
    return int(match[1]), int(match[2])


def _select(words: Sequence[str], minutes: float, checkout: Checkout, history: History) -> list[Part]:
    """Return the parts in the order in which they start."""
    if "budget" in words:
        if len(words) > 1 or minutes == math.inf:
            raise ValueError("“budget” needs --minutes, and takes no other tier or part")
        return _select_for_budget(minutes, checkout, history)
    if "changed" not in words:
        # The longest start early, so that no single part is left running at the end.
        return sorted(select_parts(words), key=lambda part: (part.uses_lab, -history.expected_seconds(part)))
    if words[0] != "changed" or len(words) > 2:
        raise ValueError("“changed” takes one commit at most, and no other tier or part")
    commit = checkout.resolve(words[1]) if words[1:] else checkout.last_pushed_commit()
    files = checkout.changed_files(commit)
    print(f"Files that differ from {commit[:9]}: {len(files) or 'none; name an earlier commit'}.")
    return select_for_changes(files)


def _select_for_budget(minutes: float, checkout: Checkout, history: History) -> list[Part]:
    try:
        commit_time = checkout.commit_time()
        commit = checkout.last_commit_before(commit_time - RECENT_HOURS * 3600)
        files = checkout.changed_files(commit)
    except GitError as error:
        print(f"The recent changes are unknown: {error}")
        return select_for_budget([], time.time(), minutes * 60, history)
    print(f"Files that differ from {commit[:9]}: {len(files)}.")
    return select_for_budget(files, commit_time, minutes * 60, history)


def _print_left_out(wanted: Sequence[Part], counts: Mapping[str, PartResult]) -> None:
    """Name every part of `all` that has tests which neither `./run test` nor the budget has run."""
    short = {part.name for part in wanted if part.is_short}
    unfinished = [name for name, count in counts.items() if count.is_unfinished]
    groups = {
        "Stopped at the end of the time budget": unfinished,
        "Ran without their long tests": [name for name in counts if name in short and name not in unfinished],
        "Left to `./run test all`": [part.name for part in further_parts() if part.name not in counts],
    }
    for title, names in groups.items():
        if names:
            print(textwrap.fill(f"{title} ({len(names)}): {', '.join(names)}.", width=120, subsequent_indent="   "))


def _print_status(wanted: Sequence[Part], owed: Sequence[Part], history: History) -> None:
    width = max((len(part.name) for part in wanted), default=0)
    for part in [*(part for part in wanted if part not in owed), *owed]:
        print(f"{'owed' if part in owed else 'done'}  {part.name:{width}}  {history.last_run(part)}")
    _print_slow_parts(wanted, history)
    print(f"{len(owed)} of {len(wanted)} parts are owed.")


def _print_slow_parts(wanted: Sequence[Part], history: History) -> None:
    if slow := [part.name for part in wanted if history.last_run(part).seconds > PART_GOAL_MINUTES * 60]:
        print(f"Took more than {PART_GOAL_MINUTES} minutes: {', '.join(slow)}.")


def lab_obstacle() -> str:
    """Return why no lab can run here, or ""."""
    if sys.platform != "linux":
        return "the lab needs Linux"
    from tests.lab.requirements import unavailable_reason  # the lab modules only import on Linux

    return unavailable_reason()


def _run(wanted: Sequence[Part], history: History, limit: TimeLimit) -> int:
    """Run the parts that can run here, print a summary, and return the exit status."""
    started_at = time.monotonic()
    obstacle = lab_obstacle() if any(part.needs_privileges for part in wanted) else ""
    left_out = [part.name for part in wanted if obstacle and part.needs_privileges]
    possible = [part for part in wanted if part.name not in left_out]
    counts = run_with_retry(possible, history, limit=limit)
    _print_slow_parts(possible, history)
    if isinstance(limit, Budget):
        _print_left_out(wanted, counts)
    elif unstarted := len(possible) - len(counts):
        print(f"Not started within the time limit: {unstarted} of {len(possible)} parts. Continue with --resume.")
    if left_out:
        print(f"Left out, because {obstacle}: {', '.join(left_out)}.")
        counts |= dict.fromkeys(left_out, PartResult(failed=1) if os.environ.get("CI") else PartResult(skipped=1))
    return _summarise(counts, time.monotonic() - started_at)


def _summarise(counts: Mapping[str, PartResult], seconds: float) -> int:
    """End with the line "N passed, N failed, N skipped". A part that is not a pytest run counts as one test."""
    failed = [name for name, count in counts.items() if count.failed]
    total = sum(counts.values(), PartResult())
    for name in total.flaky:
        print(f"Passed on the second attempt: {name}")
    print(f"{len(counts)} parts, {seconds:.0f} s. Failed: {', '.join(failed) or 'none'}.")
    print(total, flush=True)
    return 1 if total.failed else 0


def _terminated(number: int, _frame: object) -> None:
    """Exit on the first signal and ignore further ones, so that they cannot interrupt the cleanup."""
    signal.signal(number, signal.SIG_IGN)
    sys.exit(128 + number)


def main(words: list[str]) -> int:
    options = build_parser().parse_intermixed_args(words)
    checkout = Checkout(ROOT)
    history = History(FOLDER, checkout.revision())
    try:
        if options.since and not (options.resume or options.status):
            raise ValueError("--since needs --resume or --status")
        wanted = _select(options.words, options.minutes, checkout, history)
        accepted_commits = checkout.commits_since(options.since) if options.since else ()
    except (ValueError, GitError) as error:
        print(error, file=sys.stderr)
        return 2
    if options.shard:
        wanted = select_shard(wanted, *options.shard)
    owed = history.owed(wanted, accepted_commits)
    if options.status:
        _print_status(wanted, owed, history)
        return 0
    if options.resume:
        print(f"{len(owed)} of {len(wanted)} parts are owed.", flush=True)
    deadline = time.monotonic() + options.minutes * 60
    limit = Budget(deadline) if "budget" in options.words else TimeLimit(deadline)
    try:
        return _run(owed if options.resume else wanted, history, limit)
    except KeyboardInterrupt:
        print("Interrupted. The results of the finished parts are kept; continue with --resume.", file=sys.stderr)
        return 128 + signal.SIGINT


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, _terminated)
    if signal.getsignal(signal.SIGHUP) is not signal.SIG_IGN:  # as under nohup
        signal.signal(signal.SIGHUP, _terminated)
    sys.exit(main(sys.argv[1:]))
