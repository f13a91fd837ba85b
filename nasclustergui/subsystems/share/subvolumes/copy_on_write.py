"""Plan to turn copy-on-write off for a share's new files, as databases and disk images need, or on again."""

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.subvolumes.plans import require_subvolume

_PRINT_SETTING = 'flags=$(lsattr -d "$1") && case ${flags%% *} in *C*) echo off ;; *) echo on ;; esac'


@rebuildable_from_fresh_state
def plan_set_copy_on_write(state: ShareState, name: str, enabled: bool, cluster: str) -> Plan:
    share = state.require_share(name)
    if not share.is_on_failover_volume or not share.directory or "/" in share.directory:
        raise InvalidInput(_("Copy-on-write can be set only for a folder at the top of a failover volume."))
    volume, subvolume = require_subvolume(state, share.name)
    if subvolume.copies_on_write == enabled:
        raise AlreadyInEffect(_("The share already has these settings."))
    title = _("Turn on copy-on-write for share {name}") if enabled else _("Turn off copy-on-write for share {name}")
    title = title.format(name=share.name)
    # The top folder comes last, so that an interrupted run does not count as done.
    folders = ("find", share.path, "-xdev", "-depth", "-type", "d")
    command = Command((*folders, "-execdir", "chattr", "-C" if enabled else "+C", "{}", "+"), timeout=None)
    step = Step(title, volume.holder, command, driver="nodes", risk=Risk.SAFE if enabled else Risk.CAUTION)
    is_set = command_succeeds(
        _("The share's folder has the setting"),
        shell(_PRINT_SETTING, share.path),
        expected_output="on" if enabled else "off",
    )
    consequences = [Consequence(Severity.INFO, _("This applies to new files only"), _("Copy a file to convert it."))]
    if not enabled:
        text = _("A scrub cannot find damage in them, and a crash can leave one half overwritten.")
        consequences.insert(0, Consequence(Severity.WARN, _("New files have no checksums"), text))
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step.with_postconditions(is_set),),
        consequences=tuple(consequences),
        undo_text=_("Change the setting back. Files keep the one that they were created with."),
        confirmation_name=share.name,
        locked_resources=(f"share/failover/{volume.name}",),
        icon="database",
    )
