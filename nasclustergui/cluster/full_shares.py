"""Describe the reached quotas of shares and home folders in the terms of their users."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from nasclustergui.core.events import Problem

if TYPE_CHECKING:
    from nasclustergui.subsystems.share.model.shares import SmbShare


def with_recycle_bins(problems: Sequence[Problem], shares: Iterable[SmbShare]) -> list[Problem]:
    by_key = {problem.key: problem for problem in problems}
    full_bins = {
        f"gluster/{share.volume}/quota/{share.directory}": full
        for share in shares
        if (full := by_key.get(f"share/smb/{share.name}/size/full"))
    }
    return [
        replace(problem, text=full.text, advice=full.advice, action=full.action)
        if (full := full_bins.get(problem.key))
        else problem
        for problem in problems
    ]


def without_home_quotas(problems: Sequence[Problem], shares: Iterable[SmbShare]) -> list[Problem]:
    """Leave out the reached quota of a home folder if another problem names its user."""
    keys = {problem.key for problem in problems}
    prefixes = {
        f"gluster/{share.volume}/quota/{share.directory}": f"share/smb/{share.name}/homes"
        for share in shares
        if share.has_user_directories
    }

    def is_repeated(problem: Problem) -> bool:
        parent, _slash, user = problem.key.rpartition("/")
        return parent in prefixes and f"{prefixes[parent]}/{user}" in keys

    return [problem for problem in problems if not is_repeated(problem)]
