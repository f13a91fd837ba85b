"""Offices whose share "home" has a limit per user."""

from dataclasses import replace
from typing import Any

from nasclustergui.subsystems.gluster.quota.model import VolumeQuota
from nasclustergui.subsystems.gluster.quota.plans import QuotaTarget
from nasclustergui.subsystems.share.config.parameters import new_parameters
from nasclustergui.subsystems.share.model.share_spec import SharePurpose, ShareSpec
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.model.usage import HomeFolder, HomeFolderReport
from tests.plans.gluster import DATA, POOL
from tests.support import failover_states
from tests.support.shares import OFFICE, share

LIMIT = 2**30
SETTINGS = {"purpose": SharePurpose.HOMES, "common_group": False, "user_limit": LIMIT}
QUOTAS = QuotaTarget(replace(DATA, name="files"), VolumeQuota(enabled=False), POOL, "lab")
HOME = share("home", **SETTINGS)
ALICE = HomeFolder("alice", LIMIT, used=LIMIT // 4)


def with_folders(*folders: HomeFolder, home: SmbShare = HOME, state: ShareState = OFFICE) -> ShareState:
    return replace(state, shares=(*state.shares, home), home_folders=(HomeFolderReport("home", folders),))


def on_failover_volume(**settings: Any) -> ShareState:
    spec = ShareSpec("home", "fast", "home", **SETTINGS | settings)
    parameters = new_parameters(spec, failover_states.PATH, {})
    home = replace(HOME, parameters=parameters, volume="fast", is_on_failover_volume=True)
    return with_folders(ALICE, home=home, state=failover_states.HEALTHY)


HEALTHY = with_folders(ALICE)
UNREADABLE = replace(HEALTHY, home_folders=(HomeFolderReport("home", error="No response within 5 s"),))
UNENFORCED = with_folders(ALICE, HomeFolder("bob"))
# Each state by the title of a problem that it has.
TROUBLES = {
    "The home folder of bob in share home is full": with_folders(ALICE, HomeFolder("bob", LIMIT, LIMIT)),
    "bob has used 85 % or more of the limit in share home": with_folders(HomeFolder("bob", LIMIT, 900 * 2**20)),
    "The limit per user in share home is not enforced for bob": UNENFORCED,
    "The home folders in share home cannot be read": UNREADABLE,
    "The limit per user in share home conflicts with another setting": on_failover_volume(size_limit=10 * LIMIT),
}
