"""The actions of the Bitrot tab."""

from collections.abc import Mapping, Sequence
from functools import partial
from typing import NamedTuple

from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.actions import ActionState, tab_action, why_stopped
from nasclustergui.subsystems.gluster.bitrot.copies import heal_blocking_reason
from nasclustergui.subsystems.gluster.bitrot.model import CorruptedFile, FileCopy, ScrubStatus
from nasclustergui.subsystems.gluster.bitrot.plans import plan_disable, plan_enable, plan_scrub
from nasclustergui.subsystems.gluster.model import is_bitrot_enabled


class BitrotReading(NamedTuple):
    scrub: ScrubStatus | None
    copies_by_file: Mapping[str, Sequence[FileCopy]]


def bitrot_actions() -> list[RowAction]:
    on_file = partial(RowAction, applies_to=lambda item: isinstance(item, CorruptedFile), menu_group="file")
    on_scrubbers = [
        tab_action("ondemand", _("Scrub now…"), "scan-search", plan_scrub, extra_args=("ondemand",), has_button=True),
        tab_action("pause", _("Pause…"), "pause", plan_scrub, extra_args=("pause",)),
        tab_action("resume", _("Resume…"), "play", plan_scrub, extra_args=("resume",)),
        tab_action("settings", _("Settings…"), "sliders-horizontal", has_button=True),
        tab_action("disable", _("Disable…"), "shield-x", plan_disable, button_kind="caution"),
        tab_action("heal-all", _("Heal all…"), "heart-pulse", button_kind="danger-quiet"),
    ]
    return [
        on_file("check-copies", _("Check copies again"), "refresh-cw", works_when_blocked=True),
        on_file(
            "heal", _("Heal this file…"), "heart-pulse", button_kind="danger-quiet", unavailable_reason=_why_not_heal
        ),
        *(action._replace(unavailable_reason=partial(_scrubber_blocker, action.id)) for action in on_scrubbers),
        tab_action(
            "enable", _("Enable…"), "shield-check", plan_enable, unavailable_reason=_why_not_enable, is_listed=False
        ),
    ]


def _why_not_enable(state: ActionState[BitrotReading], _item: None) -> str:
    return _("Already enabled.") if is_bitrot_enabled(state.volume) else why_stopped(state)


def _why_not_heal(state: ActionState[BitrotReading], file: CorruptedFile) -> str:
    copies = state.reading.copies_by_file.get(file.key)
    if copies is None:
        return _("The copies have not been checked yet.")
    return heal_blocking_reason(state.volume, file.brick, copies)


def _scrubber_blocker(action_id: str, state: ActionState[BitrotReading], _item: None) -> str:
    scrub = state.reading.scrub
    if not is_bitrot_enabled(state.volume):
        return _("Bitrot detection is disabled.")
    if scrub is None:
        return why_stopped(state) or _("The scrub status is currently unavailable.")
    reasons = {
        "ondemand": _("A scrub is already running.") if scrub.running else "",
        "pause": _("Scrubbing is already paused.") if scrub.paused else "",
        "resume": "" if scrub.paused else _("Scrubbing is not paused."),
        "heal-all": "" if scrub.corrupted_files else _("No files are corrupted."),
    }
    return why_stopped(state) or reasons.get(action_id, "")
