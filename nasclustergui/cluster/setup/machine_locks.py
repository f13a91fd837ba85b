"""Allow one setup per machine, from whichever workstation. A lock lasts as long as its SSH connection."""

import re
from collections.abc import Iterable
from contextlib import suppress
from uuid import uuid4

from nasclustergui.core.errors import LockHeld, LockLost, NasError
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import shell
from nasclustergui.remote.interactive import InteractiveProcess
from nasclustergui.remote.node import Node

LOCK_FILE = "/run/nascluster-setup.lock"
MIN_WAIT_SECONDS = 3.0  # A setup that has just ended releases its locks in the background.
_POLL_SECONDS = 0.02
_ANSWER = re.compile(rb"^(locked|held .*)\n\Z", re.MULTILINE)  # A login script may print other lines first.


class MachineLocks:
    """The locks of one setup run. `release` may be called from any thread."""

    def __init__(self, user: str) -> None:
        self._user = user
        self._run_id = uuid4().hex
        self._holders: dict[str, InteractiveProcess] = {}

    def acquire(self, nodes: Iterable[Node], job: Job, wait_seconds: float = 0.0) -> None:
        """Lock the machines in the given order. Raises LockHeld.

        Other failures are left to the setup's checks, which explain them better, and to `require_held`.
        """
        wait = str(max(wait_seconds, MIN_WAIT_SECONDS))
        command = shell(load_compact_script("setup", "lock.sh"), LOCK_FILE, self._run_id, self._user, wait)
        for node in nodes:
            holder = InteractiveProcess(node, command, on_change=lambda: None)
            self._holders[node.name] = holder
            state, _blank, user = _wait_for_answer(holder, job).partition(" ")
            if state == "held":
                self.release()
                text = _("Another setup is in progress on {node}, started by {user}.")
                hint = _("Let it finish, or stop it in its terminal or close its wizard. Then try again.")
                raise LockHeld(text.format(node=node.name, user=user), hint=hint)

    def require_held(self) -> None:
        """Raise LockLost if another setup may have changed a machine since it was read."""
        if lost := [name for name, holder in self._holders.items() if holder.has_ended]:
            text = _("The setup does not hold its lock on {nodes}. Nothing was changed.")
            hint = _("The connection may have been interrupted. Run the setup again.")
            raise LockLost(text.format(nodes=summarize_names(lost)), hint=hint)

    def release(self) -> None:
        for holder in tuple(self._holders.values()):
            holder.close()


def _wait_for_answer(holder: InteractiveProcess, job: Job) -> str:
    """Return the script's answer, or "" if it failed."""
    with suppress(NasError):
        while (answer := holder.take_answer(lambda output: bool(_ANSWER.search(output)))) is None:
            job.sleep(_POLL_SECONDS)
        return answer.decode(errors="replace").splitlines()[-1]
    return ""
