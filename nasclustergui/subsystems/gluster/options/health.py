"""State the options that make a volume refuse writes. They may be intended, so they raise no alarm."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.events import Action, Problem, Severity, Urgency
from nasclustergui.core.gluster_switches import is_on
from nasclustergui.core.i18n import N_, _
from nasclustergui.subsystems.gluster.brick_health import volume_problem
from nasclustergui.subsystems.gluster.model import Volume

TITLE_BY_OPTION = {
    "features.read-only": N_("Volume {volume} is read-only"),
    "features.worm": N_("Volume {volume} is write-once: files cannot be changed or deleted"),
    "features.worm-file-level": N_("Volume {volume} is write-once: retained files cannot be changed or deleted"),
    "server.all-squash": N_("Volume {volume} treats all users as the anonymous user"),
    "server.root-squash": N_("Volume {volume} treats root as the anonymous user"),
}


def is_read_only(volume: Volume) -> bool:
    return _is_on(volume, "features.read-only")


def _is_on(volume: Volume, option: str) -> bool:
    return is_on(volume.options.get(option, ""))


def write_restriction_notices(volume: Volume) -> Iterator[Problem]:
    for option, title in TITLE_BY_OPTION.items():
        if _is_on(volume, option):
            notice = volume_problem(
                volume,
                key=f"writes/option/{option.partition('.')[2]}",
                severity=Severity.INFO,
                title=_(title),
                text=_("The option {option} is on.").format(option=option),
                advice=(_("If that is not intended, turn off {option}.").format(option=option),),
                action=Action("gluster.options", f"{volume.name}/{option}", _("Show option")),
                urgency=Urgency.CAUSES_OTHER_PROBLEMS,
            )
            # While clients fail, the diagnosis reports the option as a fault.
            yield replace(notice, caused_by_problems=(f"gluster/{volume.name}/writes/refused/{option}",))
