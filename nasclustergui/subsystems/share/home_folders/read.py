"""Read the home folders of the shares with a limit per user."""

import json
import math
import time
from collections.abc import Sequence
from functools import partial

from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.node_library import bundled_script
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.machines.scripts import unexpected_output_error
from nasclustergui.remote.node import Node, Nodes, run_checked
from nasclustergui.subsystems.share.availability import serving_nodes
from nasclustergui.subsystems.share.config.parameters import user_limit
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.model.usage import HomeFolder, HomeFolderReport
from nasclustergui.subsystems.share.size_limits.read import locked_command

_INTERVAL_SECONDS = 30.0


class HomeFolderReader:
    """Asks the node that maintains the limits, when that is due or when the shares or their nodes have changed."""

    def __init__(self, nodes: Nodes) -> None:
        self._nodes = nodes
        self._last: tuple[float, object, tuple[HomeFolderReport, ...]] = (-math.inf, None, ())

    def read(self, state: ShareState, job: Job, timeout: float) -> tuple[HomeFolderReport, ...]:
        """Shares that no node serves are left out."""
        groups: dict[str, list[SmbShare]] = {}
        for share in filter(user_limit, state.shares):
            if serving := serving_nodes(state, share):
                node = state.ctdb.leader if state.ctdb and state.ctdb.leader in serving else serving[0]
                groups.setdefault(f"{node}/{share.volume}", []).append(share)
        started = time.monotonic()
        read_at, read_groups, reports = self._last
        if not groups:
            return ()
        if groups == read_groups and started - read_at < _INTERVAL_SECONDS:
            return reports
        readers = {
            key: partial(_read_volume, self._nodes[key.rpartition("/")[0]], shares, timeout=timeout)
            for key, shares in groups.items()
        }
        found: list[HomeFolderReport] = []
        for key, result in gather_outcomes(readers, job).items():
            if isinstance(result, NasError):
                result = [HomeFolderReport(share.name, error=str(result)) for share in groups[key]]
            found += result
        self._last = (started, groups, tuple(found))
        return tuple(found)


def _read_volume(node: Node, shares: Sequence[SmbShare], job: Job, *, timeout: float) -> list[HomeFolderReport]:
    argv = ("python3", "-ISXutf8", "-c", bundled_script("homes", "read_homes.py"), *(share.path for share in shares))
    result = run_checked(node, locked_command(f"homes-{shares[0].volume}", argv, timeout), job)
    try:
        return parse_reports(result.stdout, shares)
    except (ValueError, LookupError, TypeError, AttributeError) as error:
        raise unexpected_output_error(node.name, result) from error


def parse_reports(output: str, shares: Sequence[SmbShare]) -> list[HomeFolderReport]:
    data = json.loads(output)
    reports = []
    for share in shares:
        figures = data[share.path]["folders"]
        folders = None if figures is None else tuple(HomeFolder(name, *sizes) for name, sizes in figures.items())
        reports.append(HomeFolderReport(share.name, folders, data[share.path]["error"]))
    return reports
