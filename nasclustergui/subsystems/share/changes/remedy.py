"""Say why a share has no change log, and how it gets one."""

import shlex
from collections.abc import Callable
from functools import partial
from typing import NamedTuple

from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.config.change_log import can_leave_journal, change_log_obstacle, is_audited
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.smb.plans import plan_edit_share
from nasclustergui.subsystems.share.smb.update_plans import plan_update_share


class ChangeLogRemedy(NamedTuple):
    """`command` and `build_plan`, which takes the cluster's name, turn the log on if that is possible."""

    title: str
    text: str
    command: str = ""
    build_plan: Callable[[str], Plan] | None = None


def change_log_remedy(state: ShareState, share: SmbShare) -> ChangeLogRemedy:
    name = shlex.quote(share.name)
    if not is_audited(share):
        title = _("Share {name} does not log changes").format(name=share.name)
        if not share.in_registry:
            return ChangeLogRemedy(title, _("Adopt the share, and then turn its log on."))
        text = _("Once the log is on, it shows who deletes or renames files or changes their permissions.")
        plan = partial(plan_edit_share, state, share.name, {"audit": True})
        return ChangeLogRemedy(title, text, f"share set {name} --audit", plan)
    title = _("Share {name} logs its changes in the nodes' journals").format(name=share.name)
    text = _("Search the nodes' logs for “{text}”.").format(text="smb-audit")
    if can_leave_journal(state, share):
        offer = _("Once the change log is on, new changes are shown here.")
        plan = partial(plan_update_share, state, share.name)
        return ChangeLogRemedy(title, join_sentences(text, offer), f"share update-settings {name}", plan)
    reason = change_log_obstacle(state) or _("To use the change log instead, turn the share's log off and on again.")
    return ChangeLogRemedy(title, join_sentences(text, reason))
