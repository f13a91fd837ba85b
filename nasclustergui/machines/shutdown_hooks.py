"""Run a script on a node while it reboots or powers off, at a chosen place in systemd's order."""

from collections.abc import Sequence

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import SHOW_STDIN, Step
from nasclustergui.core.postcondition import unit_is_active
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell


def shutdown_hook_step(
    title: str, node: str, *, unit: str, script: str, runs_before: Sequence[str], runs_after: Sequence[str] = ()
) -> Step:
    """Return the step that starts a transient `unit`, which runs the script at the node's next shutdown.

    The script runs before the units `runs_before` stop, and after those of `runs_after` have stopped. The step needs no
    undo: while the node stays up, the script does nothing, even if the unit is stopped.
    """
    ordering = [f"--property=After={name}" for name in runs_before]  # systemd stops units in reverse order
    ordering += [f"--property=Before={name}" for name in runs_after]
    return Step(
        title=title,
        node=node,
        command=shell(load_script("power", "shutdown_hook.sh"), unit, *ordering, stdin=script.encode()),
        driver="nodes",
        undo_text=_("No effect while the node stays up"),
        driver_args=SHOW_STDIN,
        postconditions=(unit_is_active(unit),),
    )
