"""Point out volumes on which a rebalance may have hidden files."""

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.gluster_switches import is_on
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.brick_health import volume_problem
from nasclustergui.subsystems.gluster.model import TaskKind, Volume

LOOKUP_OPTIMIZE = "cluster.lookup-optimize"


def optimizes_lookups(volume: Volume) -> bool:
    return is_on(volume.options.get(LOOKUP_OPTIMIZE, "on"))


def hidden_files_notice(volume: Volume) -> Problem | None:
    """Return a notice, not an alarm, because no hidden file has been observed. GlusterFS lists only its last task."""
    was_rebalanced = any(task.kind is TaskKind.REBALANCE for task in volume.tasks)
    if not was_rebalanced or len(volume.brick_sets) < 2 or not optimizes_lookups(volume):
        return None
    return volume_problem(
        volume,
        key="lookup-optimize",
        severity=Severity.INFO,
        title=_("Volume {volume}: clients may not find some files after the rebalance"),
        text=_("The option {option} is on.").format(option=LOOKUP_OPTIMIZE),
        advice=(_("Turn it off, and leave it off. Creating files then takes longer."),),
        action=Action("gluster.options", f"{volume.name}/{LOOKUP_OPTIMIZE}", _("Show option")),
    )
