"""The problems that a verification finds or has."""

from __future__ import annotations

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.gluster.brick_health import volume_problem
from nasclustergui.subsystems.gluster.model import Volume


def verification_problems(volume: Volume) -> Iterator[Problem]:
    verification = volume.verification
    action = Action("gluster.verify", volume.name, _("Show verification"))
    if count := verification.difference_count:
        title = ngettext(
            "Volume {volume}: {n} entry differs between the bricks",
            "Volume {volume}: {n} entries differ between the bricks",
            count,
        )
        text = _("What a client reads depends on the brick that answers. Self-heal does not know of this.")
        advice = _("Repair the differences before you remove or replace a brick.")
        if volume.disperse:
            text = _("These entries have less redundancy than the volume. Self-heal does not know of this.")
            advice = _("Run a full heal or reset the brick that differs, then verify again.")
        yield volume_problem(
            volume,
            "differences",
            Severity.CRITICAL,
            title,
            text,
            advice=(advice,),
            action=action,
            n=format_count(count),
        )
    if verification.read_error:
        title = _("Volume {volume}: the result of the verification is unknown")
        yield volume_problem(
            volume, "verification", Severity.UNKNOWN, title, verification.read_error, advice=(), action=action
        )
    elif verification.error and all(brick.online for brick in volume.bricks):
        title = _("Volume {volume}: the verification is interrupted")
        advice = _("The nodes try again every minute. If a node lacks the program, resume the verification.")
        yield volume_problem(
            volume, "verification", Severity.WARN, title, printable(verification.error), advice=(advice,), action=action
        )
    elif verification.is_overdue:
        title = _("Volume {volume}: the scheduled verification is overdue")
        text = _("It has not started, or the previous one has not finished.")
        advice = _("Save the schedule again. If the verification takes too long, raise its speed limit.")
        yield volume_problem(volume, "verification", Severity.WARN, title, text, advice=(advice,), action=action)
