"""A cluster whose share "team" is on the GlusterFS volume "data", which a job backs up."""

from dataclasses import replace
from typing import Any

from nasclustergui.core.errors import NasError
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.model.usage import ShareUsage
from tests.support import backup_jobs, cluster_scenes
from tests.support.shares import OFFICE, PROFILE, share

GIB = 2**30
LOCATION = "data/shares/team"


def team_share(*, used: int | None = None, **settings: Any) -> ShareState:
    """`used` is what the poll finds below the share's size limit."""
    team = replace(share("team", **settings), volume="data", directory="shares/team")
    usage = () if used is None else (ShareUsage("team", used, settings["size_limit"]),)
    return replace(OFFICE, shares=(team,), usage=usage)


def cluster_with(shares: ShareState, **read_errors: NasError) -> ClusterState:
    state = cluster_scenes.healthy()
    states = {**state.states_by_subsystem, "share": shares, "backup": backup_jobs.state()}
    return replace(state, profile=PROFILE, states_by_subsystem=states, read_errors=read_errors)
