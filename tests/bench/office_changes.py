"""Time everyday changes in the window, from the confirmation to Done. It runs on the office's workstation.

Usage: python -m tests.bench.office_changes RUNS. It prints the median seconds of each change as JSON.
"""

import json
import statistics
import sys
import time
from collections.abc import Callable
from contextlib import closing
from typing import Any

from nasclustergui.cluster.side_effects.watch import MAX_POLL_AGE
from nasclustergui.core.plan import Plan
from nasclustergui.core.secret import Secret
from nasclustergui.local.profiles import find_profile
from nasclustergui.subsystems.share.model.share_spec import ShareSpec
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.smb.plans import plan_create_share
from nasclustergui.subsystems.share.subsystem import SHARE
from nasclustergui.subsystems.share.users.plans import plan_add_user, plan_change_password
from tests.lab.app import App, pause
from tests.lab.services.shares import SMB_PASSWORD, SMB_USER, VOLUME

CLUSTER = "office"
CHANGES: dict[str, Callable[[ShareState, str], Plan]] = {
    "Password reset": lambda state, _name: plan_change_password(state, SMB_USER, Secret(SMB_PASSWORD), CLUSTER),
    "New user": lambda state, name: plan_add_user(state, name, Secret(SMB_PASSWORD), CLUSTER),
    "New share": lambda state, name: plan_create_share(
        state, ShareSpec(name, VOLUME, directory=name, users=("@sales",)), CLUSTER
    ),
}


def time_change(app: App, change: Any, name: str) -> float:
    pause(int(1000 * MAX_POLL_AGE))  # About as long as filling in the form
    app.workspace.propose(change(app.controller.state.state_of(SHARE), name))
    dialog = app.plan()
    app.wait(dialog.run_button.isEnabled, "the plan to be ready")
    started_at = time.time()
    return app.finish(app.agree(dialog)).ended_at - started_at


def main(runs: int) -> None:
    with closing(App(find_profile(CLUSTER))) as app:
        app.wait_ready()
        seconds = {
            title: statistics.median(time_change(app, change, f"window{run}") for run in range(runs))
            for title, change in CHANGES.items()
        }
    print(json.dumps(seconds))


if __name__ == "__main__":
    main(int(sys.argv[1]))
