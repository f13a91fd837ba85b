"""Declare an action once, without Qt. Its button, menu entries, search item and disabled state follow from that."""

import json
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from functools import cache
from pkgutil import resolve_name
from typing import Any, NamedTuple

from nasclustergui.core.clock import is_playback
from nasclustergui.core.i18n import _, untranslated_text
from nasclustergui.core.resources import resource_text
from nasclustergui.core.search import SearchItem, SearchKind

FORM_FIELDS_FILE = "form_fields.json"  # Generated together with the translations


class RowAction(NamedTuple):
    """An action on a row of a table, or on a whole tab or page.

    Attributes:
        id: Its name in action IDs, such as "drain" in "docker.drain:node3". Del triggers "remove", Alt+Enter "edit".
            Actions that apply to different rows may share an ID.
        plan_or_dialog_factory: A dialog class or `LazyDialog`, or a plan function. An `ActionTable` calls a dialog with
            a `DialogContext`, and a function with the state first and the cluster name last. Both also get the row's
            `row_arguments` and `extra_args`. With None, the view handles the action itself.
        applies_to: Returns whether the action applies to the row's data.
        extra_args: Further arguments for `plan_or_dialog_factory` or the handler.
        button_kind: The button's style, such as "normal", "primary" or "danger".
        needs_no_selection: Whether the action needs no selected row.
        menu_group: Actions with the same group are listed together in the menus.
        has_button: Whether it has a button besides its menu entry. By default, the first actions do.
        unavailable_reason: Returns why the action is disabled, or "", from the state and the row's data (None if it
            needs no selection). A plan function needs none: the error that it raises is the reason.
        works_when_blocked: Whether it stays enabled while changes are blocked, such as by a stale state.
        is_listed: False keeps it out of the bar and the menus, because a banner or placeholder has its button.
        keywords: English words that find it in the search, besides those of its text.
        command: The action ID that the window runs for it, if a flow or the page starts it from any view.
        selection_hint: Why it is disabled while it applies to no selected row, such as "Select a server.".
    """

    id: str
    text: str
    icon: str
    plan_or_dialog_factory: Callable[..., Any] | None = None
    applies_to: Callable[[Any], object] = lambda _item: True
    extra_args: tuple[object, ...] = ()
    button_kind: str = "normal"
    needs_no_selection: bool = False
    menu_group: str = ""
    has_button: bool | None = None
    unavailable_reason: Callable[[Any, Any], str] | None = None
    works_when_blocked: bool = False
    is_listed: bool = True
    keywords: str = ""
    command: str = ""
    selection_hint: str = ""

    @property
    def is_destructive(self) -> bool:
        return self.button_kind.startswith("danger")


@dataclass(frozen=True)
class LazyDialog:
    """A dialog class, given as "module:Class". It is imported when the dialog is first opened."""

    path: str

    def __call__(self, *arguments: object, **keywords: object) -> Any:
        return resolve_name(self.path)(*arguments, **keywords)


def dialogs_in(package: str) -> Callable[[str], LazyDialog]:
    """Return a function that names a dialog within the package, as in `dialog("pools.dialogs:EditPoolDialog")`."""
    return lambda path: LazyDialog(f"{package}.{path}")


def live_cluster_text() -> str:
    return _("This needs a connection to the nodes, so it does not work in a recording.")


def unavailable_in_recordings(_state: object, _item: object) -> str:
    """The `unavailable_reason` of an action whose form needs data that is never recorded."""
    return live_cluster_text() if is_playback() else ""


def opens_dialog(plan_or_dialog_factory: object) -> bool:
    return isinstance(plan_or_dialog_factory, type | LazyDialog)


@cache
def _fields_by_form() -> dict[str, tuple[str, ...]]:
    return {form: tuple(labels) for form, labels in json.loads(resource_text(FORM_FIELDS_FILE)).items()}


def _field_labels(factory: object) -> tuple[str, ...]:
    return _fields_by_form().get(factory.path, ()) if isinstance(factory, LazyDialog) else ()


def action_items(
    actions: Iterable[RowAction], place: str, parent_name: str, category: str = "", row_key: str = ""
) -> Iterator[SearchItem]:
    """Yield a search item for each action.

    Args:
        actions: The actions of one view.
        place: The action ID that shows that view, such as "ceph.osds" or "gluster.quota:data".
        parent_name: The subsystem or object that the view belongs to.
        category: Usually the title of the tab.
        row_key: The row to act on. Without it, the user is asked for one.
    """
    for action in {(action.id, action.text): action for action in actions}.values():
        yield SearchItem(
            title=action.text,
            action_id=action.command or place,
            kind=SearchKind.ACTION,
            icon=action.icon or "chevron-right",
            parent_name=parent_name,
            category=category,
            keywords=f"{untranslated_text(action.text)} {untranslated_text(category)} {action.id} {action.keywords}",
            destructive=action.is_destructive or action.id == "remove",
            row_action_id="" if action.command else action.id,
            row_key=row_key,
            field_labels=_field_labels(action.plan_or_dialog_factory),
        )


def object_action_items(
    actions: Iterable[RowAction], place: str, item: object, name: str, category: str, row_key: str = ""
) -> Iterator[SearchItem]:
    """Yield the actions that apply to the row whose data is `item`, so that "restart web" needs no further choice.

    `row_key` defaults to the name. "open" is left out, because the object's own search item does that.
    """
    on_rows = (action for action in actions if not action.needs_no_selection and action.id != "open")
    applicable = (action for action in on_rows if action.applies_to(item))
    return action_items(applicable, place, parent_name=name, category=category, row_key=row_key or name)
