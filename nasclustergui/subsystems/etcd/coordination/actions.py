"""The actions of the Coordination tab."""

from collections.abc import Sequence
from functools import partial

from nasclustergui.core.actions import RowAction, dialogs_in
from nasclustergui.core.i18n import _
from nasclustergui.remote.etcd.leases import LeaseInfo
from nasclustergui.subsystems.etcd.coordination.holdings import HeldLease
from nasclustergui.subsystems.etcd.coordination.model import QueueEntry

_dialog = dialogs_in("nasclustergui.subsystems.etcd.coordination")
_tab_action = partial(RowAction, needs_no_selection=True, is_listed=False)


def lock_actions() -> list[RowAction]:
    return [
        _tab_action("create", _("Acquire lock…"), "lock", _dialog("dialogs:AcquireLockDialog")),
        _tab_action("elect", _("Campaign…"), "crown", _dialog("dialogs:CampaignDialog")),
        _release_action(_("Release…"), is_election=False, is_own=True),
        _release_action(_("Force release…"), is_election=False, is_own=False),
        _release_action(_("Resign…"), is_election=True, is_own=True),
        _release_action(_("Force resignation…"), is_election=True, is_own=False),
    ]


def lease_actions() -> list[RowAction]:
    action = partial(RowAction, applies_to=lambda lease: lease is not None, selection_hint=_("Select a lease."))
    return [
        _tab_action("create", _("Grant lease…"), "plus", _dialog("dialogs:GrantLeaseDialog")),
        action("keep", _("Keep alive…"), "repeat", unavailable_reason=_why_not_keep_alive),
        action("revoke", _("Revoke…"), "trash-2", button_kind="danger-quiet"),
    ]


def _release_action(text: str, *, is_election: bool, is_own: bool) -> RowAction:
    def applies(entry: QueueEntry | None) -> bool:
        return entry is not None and entry.queue.is_election == is_election and entry.held_by_this_app == is_own

    hint = _("Select a lock or an election.")
    return RowAction("release", text, "lock-open", applies_to=applies, button_kind="danger-quiet", selection_hint=hint)


def _why_not_keep_alive(held_leases: Sequence[HeldLease], lease: LeaseInfo) -> str:
    is_kept = any(held_lease.lease == lease.id for held_lease in held_leases)
    return _("This window already keeps it alive.") if is_kept else ""
