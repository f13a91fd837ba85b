"""Report directories whose permissions depend on the set that answers."""

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.text import printable
from nasclustergui.subsystems.gluster.brick_health import volume_problem
from nasclustergui.subsystems.gluster.model import Volume


def differing_attributes_problem(volume: Volume) -> Problem | None:
    if not volume.differing_directories:
        return None
    text = _("Clients may get other rights than a directory's Windows ACL grants. Found in a sample: {paths}.")
    advice = _("Repair them before you remove any bricks: nasclustergui gluster volume repair-attributes {volume}")
    return volume_problem(
        volume,
        key="directory-attributes",
        severity=Severity.WARN,
        title=_("Volume {volume}: directory attributes differ between its sets"),
        text=text.format(paths=summarize_names([printable(path) for path in volume.differing_directories])),
        advice=(advice.format(volume=volume.name),),
        action=Action("gluster.repair-attributes", volume.name, _("Repair directory attributes…")),
    )
