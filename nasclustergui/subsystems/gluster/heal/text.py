"""Labels for heal roles and pending entries, shared by the window and the command line."""

from nasclustergui.core.i18n import _, pgettext
from nasclustergui.subsystems.gluster.heal.model import EntryKind, EntryState, HealRole


def role_label(role: HealRole) -> str:
    return {
        HealRole.IN_SYNC: _("In sync"),
        HealRole.SOURCE: _("Source"),
        HealRole.BEHIND: pgettext("heal role", "Behind"),
        HealRole.SOURCE_AND_BEHIND: _("Partly behind"),
        HealRole.UNKNOWN: _("Unknown"),
    }[role]


def entry_state_label(state: EntryState) -> str:
    return {
        EntryState.PENDING: pgettext("heal entry", "Pending"),
        EntryState.HEALING: _("Healing"),
        EntryState.SPLIT_BRAIN: _("Split-brain"),
        EntryState.UNKNOWN: _("Unknown"),
    }[state]


def entry_kind_label(kind: EntryKind) -> str:
    return {
        EntryKind.FILE: _("File"),
        EntryKind.DIRECTORY: _("Directory"),
        EntryKind.LINK: _("Symlink"),
        EntryKind.OTHER: _("Special file"),
        EntryKind.UNKNOWN: _("Unknown"),
    }[kind]
