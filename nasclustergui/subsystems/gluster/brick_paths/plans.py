"""Steps that rename an old directory before a brick is created at its path.

`export_success_marker=""` means that a plan exported as a shell script checks only the exit status.
"""

from collections.abc import Sequence
from dataclasses import replace

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.brick_paths.checks import DirectoryUnchanged
from nasclustergui.subsystems.gluster.brick_paths.model import BrickPath
from nasclustergui.subsystems.gluster.plans.steps import gluster_step, timestamp_suffix
from nasclustergui.subsystems.gluster.postconditions import path_is_free

# Never overwrite anything. Without -T, mv would move into an existing directory of that name.
RENAME_SCRIPT = 'test ! -e "$2" && mv -T -- "$1" "$2"'
RENAME_BACK_SCRIPT = load_script("gluster", "brick_rename_back.sh")


@rebuildable_from_fresh_state
def with_rename_steps(plan: Plan, brick_paths: Sequence[BrickPath]) -> Plan:
    """Return the plan with steps prepended that rename these directories."""
    if not brick_paths:
        return plan
    timestamp = timestamp_suffix()
    steps = tuple(_rename_step(brick_path, f"{brick_path.path}.before-{timestamp}") for brick_path in brick_paths)
    undo = _("The old directories are kept as “{name}”.").format(name=f"….before-{timestamp}")
    consequences = (*plan.consequences, _rename_consequence(brick_paths, timestamp))
    return replace(plan, steps=(*steps, *plan.steps), consequences=consequences, undo_text=f"{plan.undo_text} {undo}")


def _rename_step(brick_path: BrickPath, new_path: str) -> Step:
    node = brick_path.node
    path = brick_path.path
    title = _("Rename the old directory {path} on {node}").format(path=path, node=node)
    undo_text = _("Undo: restore its name")
    command = shell(RENAME_SCRIPT, path, new_path)
    undo = shell(RENAME_BACK_SCRIPT, path, new_path)
    step = gluster_step(
        title,
        node,
        command,
        preconditions=[DirectoryUnchanged(node, path, brick_path.state, brick_path.volume_id)],
        driver_args={"bricks": f"{node}:{path}"},
        undo_text=undo_text,
        undo=undo,
        risk=Risk.CAUTION,
        export_success_marker="",
    )
    return step.with_postconditions(path_is_free(path), after_undo=[path_is_free(new_path)])


def _rename_consequence(brick_paths: Sequence[BrickPath], timestamp: str) -> Consequence:
    title = ngettext(
        "{n} old directory is renamed; nothing in it is deleted",
        "{n} old directories are renamed; nothing in them is deleted",
        len(brick_paths),
    )
    text = _("They keep using disk space until you remove them: {names}")
    names = ", ".join(f"{brick_path.node}:{brick_path.path}.before-{timestamp}" for brick_path in brick_paths)
    return Consequence(Severity.INFO, title.format(n=len(brick_paths)), text.format(names=names))
