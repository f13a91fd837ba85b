"""Reads the status of a brick removal, and the files that remain on its bricks."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import partial

from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError, UnexpectedOutput
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_script
from nasclustergui.core.units import format_count
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.bricks import removal
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse, unexpected_output_error
from nasclustergui.subsystems.gluster.commands.status import parse_status
from nasclustergui.subsystems.gluster.commands.tasks import parse_remove_brick, reports_no_task
from nasclustergui.subsystems.gluster.model import Brick, NodeProgress, Task, TaskState
from nasclustergui.subsystems.gluster.parallel import gather_results_or_errors, group_by_key
from nasclustergui.subsystems.gluster.pool import Pool, checked_script_output
from nasclustergui.subsystems.gluster.rebalance.not_moved import explain_not_moved

MAX_LISTED_FILES = 5  # file names listed per brick
SEARCH_TIMEOUT = 600.0  # seconds allowed for searching a drained brick

COUNT_FILES_SCRIPT = load_script("gluster", "remaining_files.sh")


@dataclass(frozen=True)
class RemainingFiles:
    """The number of files remaining on a brick and some of their names. `file_count` is None if its directory is
    missing.
    """

    file_count: int | None
    names: tuple[str, ...] = ()


def remaining_files_command(paths: Sequence[str]) -> Command:
    """Return the command that counts the files on bricks of one node. See `parse_remaining_files`."""
    return shell(COUNT_FILES_SCRIPT, str(MAX_LISTED_FILES), *paths, timeout=SEARCH_TIMEOUT)


def parse_remaining_files(answer: GlusterResponse, count: int) -> tuple[RemainingFiles, ...]:
    results: list[RemainingFiles] = []
    for line in checked_script_output(answer).split("\n"):
        if line.startswith("\t") and results:
            results[-1] = RemainingFiles(results[-1].file_count, (*results[-1].names, line[1:]))
        elif line == "-":
            results.append(RemainingFiles(None))
        elif line.isascii() and line.isdigit():
            results.append(RemainingFiles(int(line)))
        elif line:
            raise unexpected_output_error(answer, _("expected a number"))
    if len(results) != count:
        raise unexpected_output_error(answer, _("expected {n} lines").format(n=count))
    return tuple(results)


def read_remaining_files(pool: Pool, bricks: Sequence[Brick], job: Job) -> Mapping[str, RemainingFiles]:
    """Return the files remaining on each brick, by brick name. Raises NasError if a brick can't be inspected."""
    if unknown_brick := next((brick for brick in bricks if not brick.node), None):
        text = _("Cannot check {brick} for remaining files: its node is not in the profile.")
        hint = _("Add the node to the profile, or check the brick yourself and commit with the gluster command.")
        raise UnexpectedOutput(text.format(brick=unknown_brick.name), hint=hint)

    def read_node(node: str, paths: Sequence[str]) -> tuple[RemainingFiles, ...]:
        return pool.client.query_node(
            node, remaining_files_command(paths), lambda answer: parse_remaining_files(answer, len(paths)), job
        )

    by_node = group_by_key((brick.node, brick) for brick in bricks)
    answers = gather_results_or_errors(
        {node: partial(read_node, node, [brick.path for brick in group]) for node, group in by_node.items()}
    )
    by_brick: dict[str, RemainingFiles] = {}
    for node, answer in answers.items():
        if isinstance(answer, NasError):
            raise answer
        by_brick.update({brick.name: remaining for brick, remaining in zip(by_node[node], answer, strict=True)})
    return by_brick


def read_removal(pool: Pool, volume: str, bricks: Sequence[str], job: Job) -> Task | None:
    """Query the status of the removal of these bricks. Return None if there is none."""
    command = commands.volume_remove_brick(volume, bricks, "status")
    return pool.query(command, lambda answer: None if reports_no_task(answer) else parse_remove_brick(answer), job)


def current_removal(pool: Pool, volume: str, job: Job) -> Task | None:
    """Query the volume's current removal and its bricks with `volume status V tasks`. Return None if there is none."""
    reports = pool.query(commands.volume_status(volume, "tasks"), parse_status, job)
    return next(
        (task for report in reports if (task := removal.find_remove_brick_task(report.tasks)) is not None), None
    )


def require_complete(pool: Pool, volume: str, bricks: Sequence[str], task: Task, job: Job) -> None:
    """Raise NasError unless the removal has completed and migrated every file."""
    details = "\n".join(map(node_status_text, task.node_progress))
    names = ", ".join(bricks)
    if task.state is TaskState.FAILED:
        text = _("The removal of {bricks} failed. It was not committed, and no files were lost.").format(bricks=names)
        hint = _(
            "A brick or node of {volume} went offline during the migration. "
            "Bring it back online and retry the removal, or stop the removal and keep the bricks."
        )
        hint = hint.format(volume=volume)
        if task.files_not_migrated:
            hint = join_sentences(explain_not_moved(pool, volume, task.node_progress, job, includes_skipped=True), hint)
        raise NasError(text, hint=hint, details=details)
    if task.state is not TaskState.COMPLETED:
        text = _("The bricks of {volume} are not empty yet: {state}.").format(volume=volume, state=task.state.label)
        raise NasError(text, hint=_("Wait until the removal has completed."))
    if n := task.files_not_migrated:
        text = ngettext(
            "{n} file could not be migrated from {bricks}; the removal was not committed.",
            "{n} files could not be migrated from {bricks}; the removal was not committed.",
            n,
        )
        hint = join_sentences(
            explain_not_moved(pool, volume, task.node_progress, job, includes_skipped=True),
            _("Then retry the removal, or stop it and keep the bricks. Clients can still use the files."),
        )
        raise NasError(text.format(n=format_count(n), bricks=names), hint=hint, details=details)


def node_status_text(node: NodeProgress) -> str:
    done = removal.migration_summary(node, count_formatter=format_count)
    return _("{node}: {state}, {done}").format(node=node.node, state=node.state.label, done=done)
