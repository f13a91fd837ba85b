"""The step that waits for CTDB."""

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.machines.scripts import shell

_IS_HEALTHY = "ctdb runstate running && ctdb nodestatus || { ctdb scriptstatus 2>&1 | grep -v ' OK ' >&2; exit 1; }"


def wait_until_healthy_step(node: str) -> Step:
    """Return the step that waits for CTDB, which needs about half a minute to start Samba."""
    wait = f"for try in $(seq 90); do ({_IS_HEALTHY}) >/dev/null 2>&1 && exit; sleep 2; done\n{_IS_HEALTHY}"
    return Step(_("Wait until CTDB is healthy"), node, shell(wait, timeout=360.0), driver="nodes")
