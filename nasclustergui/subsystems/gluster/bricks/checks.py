"""The checks for removing bricks and adding replicas."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Annotated

from nasclustergui.core.check import Check
from nasclustergui.core.check_args import LINES
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.stored import stored_as
from nasclustergui.core.units import format_count
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.brick_paths.model import BrickPathState
from nasclustergui.subsystems.gluster.brick_paths.read import inspect_brick_paths
from nasclustergui.subsystems.gluster.bricks.only_copy import only_good_copies, read_pending_heals
from nasclustergui.subsystems.gluster.bricks.read import (
    RemainingFiles,
    current_removal,
    read_remaining_files,
    read_removal,
    require_complete,
)
from nasclustergui.subsystems.gluster.checks import VolumeCheck
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.pool import Pool, checked_script_output
from nasclustergui.subsystems.gluster.replicas.comparison_wait import uncompared_reason, wait_for_comparison


@dataclass(frozen=True)
class BricksCheck(VolumeCheck):
    bricks: Annotated[tuple[str, ...], LINES]


class NotOnlyGoodCopy(BricksCheck, precondition="not_only_copy"):
    """None of the bricks holds the only good copy of an entry."""

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        state = pool.read_full_state(job)
        volume = state.volume(self.volume)
        if volume is None:
            return _("Volume {volume} no longer exists.").format(volume=self.volume)
        if state.status_error:
            return _("Cannot verify that the data on these bricks also exists elsewhere: {reason}").format(
                reason=state.status_error
            )
        # Pending heals have sources that are known, and a brick whose heals are stuck must stay replaceable.
        healed = [brick for brick in volume.bricks if brick.name in self.bricks and not volume.heal_pending]
        if healed:
            volume = wait_for_comparison(pool, volume, job)
        only_copies = only_good_copies(volume, self.bricks, read_pending_heals(pool, volume, job))
        return only_copies[0].reason if only_copies else uncompared_reason(volume, healed)


class NoUncommittedRemoval(VolumeCheck, precondition="no_removal"):
    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        text = _("{volume} has a brick removal that is not committed yet.").format(volume=self.volume)
        return text if current_removal(pool, self.volume, job) is not None else ""


class SameRemoval(BricksCheck, precondition="same_removal"):
    """The volume's current removal is for these bricks."""

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        task = current_removal(pool, self.volume, job)
        unchanged = task is not None and sorted(task.bricks) == sorted(self.bricks)
        return "" if unchanged else _removal_ended_text(self.bricks)


@stored_as(bricks="shape")
@dataclass(frozen=True)
class BrickListUnchanged(VolumeCheck, precondition="same_shape"):
    bricks: Annotated[tuple[str, ...], LINES]

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        current_bricks = tuple(brick.name for brick in pool.read_volume(self.volume, job).bricks)
        text = _("The bricks of {volume} have changed since the plan was made.")
        return "" if current_bricks == self.bricks else text.format(volume=self.volume)


class BricksEmptied(BricksCheck, precondition="bricks_emptied"):
    """All files were migrated, and only link files remain on the bricks."""

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        task = read_removal(pool, self.volume, self.bricks, job)
        if task is None:
            return _removal_ended_text(self.bricks)
        try:
            require_complete(pool, self.volume, self.bricks, task, job)
        except NasError as error:
            return join_sentences(str(error), error.hint)
        leaving = [brick for brick in pool.read_volume(self.volume, job).bricks if brick.name in self.bricks]
        job.report_progress(_("Checking {bricks} for remaining files").format(bricks=", ".join(self.bricks)))
        return describe_remaining_files(read_remaining_files(pool, leaving, job))


@dataclass(frozen=True)
class FileNotOnBricks(BricksCheck, postcondition="file_not_on_bricks"):
    """The bricks have at most a link file, which has the sticky bit, at this path."""

    path: str

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        for brick in pool.read_volume(self.volume, job).bricks:
            if brick.node and brick.name in self.bricks:
                command = shell('[ ! -e "$1" ] || [ -k "$1" ] || echo found', f"{brick.path}/{self.path}")
                if pool.query_node(brick.node, command, checked_script_output, job).strip():
                    return _("{path} is still on {brick}.").format(path=self.path, brick=brick.name)
        return ""


@dataclass(frozen=True)
class DirectoriesEmpty(Check[Pool], precondition="dirs_empty"):
    """The directories of new replicas are empty. An old replica would bring deleted files back."""

    sites: Annotated[tuple[str, ...], LINES]  # "node:/path", with node names from the profile

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        sites = (site.partition(":") for site in self.sites)
        paths_by_node = group_by_key((node, path) for node, _colon, path in sites)
        for node, answer in inspect_brick_paths(pool, paths_by_node, job).items():
            if isinstance(answer, NasError):
                raise answer
            if occupied := [path for path in answer if path.state not in (BrickPathState.ABSENT, BrickPathState.EMPTY)]:
                text = _("{path} on {node} is not an empty directory: its old files would be mixed with the volume's.")
                return text.format(path=occupied[0].path, node=node)
        return ""


def same_bricks(volume: Volume) -> BrickListUnchanged:
    return BrickListUnchanged(volume.name, tuple(brick.name for brick in volume.bricks))


def _removal_ended_text(bricks: Sequence[str]) -> str:
    return _("The removal of {bricks} is no longer in progress.").format(bricks=", ".join(bricks))


def describe_remaining_files(by_brick: Mapping[str, RemainingFiles]) -> str:
    """Return why the bricks can't be considered empty, or "" if they are."""
    for brick, remaining in by_brick.items():
        if remaining.file_count is None:
            text = _("The directory of {brick} is missing, so it cannot be checked for remaining files.")
            return text.format(brick=brick)
        if remaining.file_count:
            text = ngettext(
                (
                    "{n} file remains on {brick} although GlusterFS reported no failures: {names}. "
                    "The removal was not committed."
                ),
                (
                    "{n} files remain on {brick} although GlusterFS reported no failures: {names}. "
                    "The removal was not committed."
                ),
                remaining.file_count,
            )
            names = ", ".join(remaining.names) + (", …" if remaining.file_count > len(remaining.names) else "")
            # Observed: a file whose migration was interrupted by a power cut or a stop stays marked on both bricks, and
            # no retry migrates it. The complete copy may be on either brick. Clients also read from the leaving brick,
            # so a successful read proves nothing.
            hint = _(
                "Retry the removal. If the files remain, their migration was interrupted and GlusterFS skips "
                "them. In that case, copy each file through a client mount to a location outside the volume, "
                "remove the brick with “remove-brick … force” on the command line, and then copy back any "
                "file that is missing or differs."
            )
            return join_sentences(text.format(n=format_count(remaining.file_count), brick=brick, names=names), hint)
    return ""
