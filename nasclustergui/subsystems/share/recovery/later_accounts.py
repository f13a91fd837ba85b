"""Skip the IDs that accounts may have got after a cluster backup. The volumes still have their files and ACLs."""

from dataclasses import replace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.samba.account_steps import reserve_ids_steps
from nasclustergui.subsystems.share.users.validation import choose_id

SKIPPED_IDS = 1000


def skip_ids_steps(machine: ShareNode, saved: ShareNode) -> list[Step]:
    """Reserve a higher ID than the `saved` node would have given out soon. New accounts get IDs above it."""
    try:
        next_id = choose_id([saved], requested=None)
        number = choose_id([saved], requested=None, avoided=range(next_id, next_id + SKIPPED_IDS))
    except InvalidInput:
        return []
    return [replace(step, driver="nodes", parallel_group="") for step in reserve_ids_steps([machine], [number])]


def skip_rids_step(node: str) -> Step:
    return Step(
        _("Skip the SIDs that users may have got since the backup"),
        node,
        shell(load_script("share", "skip_rids.sh"), str(SKIPPED_IDS), timeout=90.0),
        driver="nodes",
        unverified_reason=_("The command itself reads back Samba's counter."),
    )
