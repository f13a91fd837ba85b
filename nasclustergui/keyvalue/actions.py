"""The actions of the tabs that etcd and Consul share. The views have a handler for each."""

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.actions import RowAction, action_items
from nasclustergui.core.i18n import _
from nasclustergui.core.search import SearchItem
from nasclustergui.keyvalue.changes.feed import MAX_VALUE_BYTES, ChangeKind, KeyChange
from nasclustergui.keyvalue.location import StoreIdentity


def key_actions() -> list[RowAction]:
    action = partial(RowAction, selection_hint=_("Select one key."))
    return [
        action("copy", _("Copy key"), "copy"),
        action("create", _("New sibling key…"), "plus"),
        action("duplicate", _("Duplicate…"), "copy"),
        action("rename", _("Rename…"), "pencil"),
        action("save", _("Save value to file…"), "download", menu_group="file"),
        action("load", _("Load value from file…"), "upload", menu_group="file"),
        action("history", _("History…"), "history", menu_group="tabs", unavailable_reason=_why_no_history),
        action("watch", _("Watch changes"), "eye", menu_group="tabs"),
        action("remove", _("Delete…"), "trash-2", button_kind="danger-quiet"),
    ]


def folder_actions() -> list[RowAction]:
    action = partial(RowAction, selection_hint=_("Select a folder."))
    on_other_tab = partial(action, menu_group="tabs")
    return [
        action("copy", _("Copy prefix"), "copy"),
        action("create", _("New key here…"), "plus"),
        action("reload", _("Refresh"), "refresh-cw"),
        on_other_tab("watch-prefix", _("Watch changes"), "eye"),
        on_other_tab("compare", _("Compare revisions…"), "git-compare", unavailable_reason=_why_no_history),
        *(on_other_tab(each.id, each.text, each.icon, button_kind=each.button_kind) for each in prefix_actions()),
    ]


def prefix_actions() -> list[RowAction]:
    """Return the actions on the prefix that is entered in the Import/export tab."""
    action = partial(RowAction, needs_no_selection=True)
    return [
        action("export", _("Export…"), "download", has_button=True),
        action("import", _("Import…"), "upload", has_button=True, works_when_blocked=True),
        action("delete", _("Delete prefix…"), "trash-2", button_kind="danger-quiet"),
    ]


def change_actions() -> list[RowAction]:
    action = partial(
        RowAction, applies_to=lambda change: change.kind is not ChangeKind.GAP, selection_hint=_("Select a change.")
    )
    return [
        action("history", _("History…"), "history", has_button=True, unavailable_reason=_why_no_history),
        action("restore", _("Restore old value…"), "undo-2", unavailable_reason=_why_not_restore),
        action("compare", _("Compare with now…"), "git-compare", unavailable_reason=_why_no_history),
    ]


def key_action_items(store_name: str, place_prefix: str) -> Iterator[SearchItem]:
    """Yield the search items of all these actions. `place_prefix` and a tab's ID form the action ID that shows it."""
    # Deleting is offered for the selected folder only, because the Import/export tab starts with the cluster's keys.
    transfers = [action for action in prefix_actions() if not action.is_destructive]
    yield from action_items(transfers, f"{place_prefix}prefixes", store_name, _("Import/export"))
    yield from action_items(key_actions(), f"{place_prefix}keys", store_name, _("Key"))
    yield from action_items(folder_actions(), f"{place_prefix}keys", store_name, _("Prefix"))
    yield from action_items(change_actions(), f"{place_prefix}changes", store_name, _("Changes"))


def _why_no_history(store: StoreIdentity, _item: object) -> str:
    return store.no_history_reason()


def _why_not_restore(store: StoreIdentity, change: KeyChange) -> str:
    if change.kind is ChangeKind.CREATED:
        return _("The key did not exist before.")
    is_lost = not store.kind.has_history and change.untruncated_sizes[0] > MAX_VALUE_BYTES
    return "" if change.is_old_value_known and not is_lost else _("The old value is no longer available.")
