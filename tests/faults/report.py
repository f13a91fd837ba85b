"""Sum up results as Markdown."""

import shlex
from collections.abc import Iterator, Sequence

from tests.faults.results import GO, Miss, Mode, Result, Score, has_passed

COLUMNS = (
    "Scene",
    "Draws",
    "Client fails",
    "False Healthy",
    "False GO",
    "False alarm",
    "Node or cause named",
    "Seconds per draw",
)


def progress_line(result: Result) -> str:
    """Describe one draw in a line."""
    parts = [f"{sum(result.seconds.values()):3.0f} s {result.draw}"]
    if result.answers:
        parts.append("client fails" if result.client_failures else "client works")
    for mode, answer in result.answers.items():
        misses = [f"MISS: {miss}" for miss in result.misses(mode)]
        parts.append(", ".join(filter(None, (answer.verdict, answer.may_reboot.upper(), *misses))))
    parts += ["rebooted" if result.rebooted else "", result.error, "lab rebuilt" if result.rebuild_reason else ""]
    return " | ".join(filter(None, parts))


def summary(results: Sequence[Result]) -> str:
    """Return a table for each mode, the commands that repeat the misses, and the outcome."""
    lines = []
    for mode in Mode:
        if Score.of(results, mode).results:
            lines += [f"### {mode.capitalize()}", "", *_table(results, mode), ""]
    if misses := [line for result in results for line in _miss_lines(result)]:
        lines += ["### Misses", "", *misses, ""]
    if errors := [f"- `{result.draw}`: {result.error}" for result in results if result.error]:
        lines += ["### Not judged", "", *errors, ""]
    return "\n".join([*lines, "All criteria hold." if has_passed(results) else "The campaign failed."])


def _table(results: Sequence[Result], mode: Mode) -> Iterator[str]:
    yield _row(COLUMNS)
    yield "|---" * len(COLUMNS) + "|"
    judged = Score.of(results, mode).results
    for scene in sorted({result.scene for result in judged}):
        yield _score_row(scene, Score(mode, [result for result in judged if result.scene == scene]))
    yield _score_row("**All**", Score(mode, judged))


def _score_row(title: str, score: Score) -> str:
    results = score.results
    reboots = sum(result.rebooted and result.answers[score.mode].may_reboot == GO for result in results)
    cells = (
        title,
        len(results),
        sum(bool(result.client_failures) for result in results),
        score.count(Miss.FALSE_HEALTHY),
        f"{score.count(Miss.FALSE_GO)} of {reboots}",
        f"{score.count(Miss.FALSE_ALARM)} of {sum(not result.has_fault for result in results)}",
        f"{score.named} of {score.to_name}",
        round(sum(sum(result.seconds.values()) for result in results) / len(results)),
    )
    return _row(cells)


def _row(cells: Sequence[object]) -> str:
    return f"| {' | '.join(map(str, cells))} |"


def _miss_lines(result: Result) -> Iterator[str]:
    for miss in Miss:
        if modes := [mode for mode in result.answers if miss in result.misses(mode)]:
            reboot_rate = "1" if miss is Miss.FALSE_GO else "0"
            command = shlex.join(("./run", "faults", "--only", result.draw, "--reboot-rate", reboot_rate))
            yield f"- {miss[0].upper()}{miss[1:]} ({' and '.join(modes)}): `{command}`"
