"""The restart with which smbd gets the guard of the recycle bins, and what failover volumes need."""

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Risk, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell

_TIMEOUT = 300.0  # seconds


def restart_outdated_smbd_step(node: str) -> Step:
    """It leaves an smbd alone that has what is installed, and otherwise ends when CTDB is healthy again."""
    script = load_script("share", "restart_outdated_smbd.sh")
    title = _("Restart smbd if it lacks its safeguards")
    step = Step(title, node, shell(script, timeout=_TIMEOUT), driver="nodes", risk=Risk.CAUTION)
    return step.with_postconditions(command_succeeds(_("smbd has its safeguards, if it runs"), shell(script, "check")))


def samba_restart_consequence() -> Consequence:
    text = _("SMB clients reconnect, and copies that are running can fail. This is needed only once.")
    return Consequence(Severity.WARN, _("Samba restarts on each node in turn"), text)
