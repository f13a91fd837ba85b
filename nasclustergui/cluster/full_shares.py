"""Let the reached quota of a share, which leads the status, name the share's recycle bins and offer to empty them."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from nasclustergui.core.events import Problem

if TYPE_CHECKING:
    from nasclustergui.subsystems.share.model import SmbShare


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
