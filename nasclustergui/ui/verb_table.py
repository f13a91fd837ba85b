"""A table with a button for each thing that can be done with its rows."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from typing import Any, NamedTuple

from PySide6.QtCore import Signal

from nasclustergui.core.errors import NasError
from nasclustergui.core.profile import Profile
from nasclustergui.ui.asking import Here
from nasclustergui.ui.cell import Row
from nasclustergui.ui.desk import Desk
from nasclustergui.ui.parts import Button, ElidedLabel, FlowButtons, Label, Line, Stack, Tree, box, col, row
from nasclustergui.ui.section import Section, tool


class Verb(NamedTuple):
    """A button.

    Attributes:
        id: in action ids, "drain" of "docker.drain:node3". Del presses "remove", Alt+Enter "edit".
        make: a dialog's class, made of a `Here`, or a function that makes a plan of state … cluster; between them
            they get the row's `names`, and `more`. None: the page does it itself, see `VerbTable.asked`.
        when: whether it makes sense for what the row stands for.
        alone: it is about no row, so there are no names.
    """

    id: str
    text: str
    icon: str
    make: Callable[..., Any] | None = None
    when: Callable[[Any], object] = lambda _thing: True
    more: tuple[object, ...] = ()
    kind: str = "normal"
    alone: bool = False


class VerbTable(Section):
    """Buttons that make no sense for the chosen row are away; those whose plan can't be made now say why.

    Subclasses override the first methods where their rows need more than what stands there.

    Attributes:
        state: the newest reading, None before the first. verbs: button → what it does.
        opens: id of the verb that Enter and a double click press, where nothing hangs below the row.

    Signals:
        asked: (verb's id, ui.cell.Row or None): one without `make` was pressed.
    """

    asked = Signal(str, object)
    opens = "edit"

    def __init__(
        self,
        desk: Desk[Any],
        profile: Profile,
        reading: str,
        tree: Tree,
        rows: Callable[[Any, bool], list[Row]],
        verbs: Sequence[Verb] = (),
        title: str = "",
    ) -> None:
        """`reading`: said until there is a state. `rows`: of a state, old if True. `title`: stands above the table."""
        super().__init__(desk)
        self.state: Any = None
        self.tree, self._profile, self._rows, self._blocked = tree, profile, rows, reading
        self.verbs = {tool(verb.text, verb.icon, partial(self._do, verb), verb.kind): verb for verb in verbs}
        for one in self.verbs:
            one.set_enabled(False, reading)
        self.buttons, self._said = FlowButtons(tuple(self.verbs)), ElidedLabel("", "caption", "text2")
        heading = [Label(title, "heading")] if title else []
        tools = row(*heading, (self._said, 1), self.buttons, gap=8, margins=(12, 8, 12, 8))
        self.stack = Stack(box(col(tools, Line(), (tree, 1), gap=0)), reading)
        self.setLayout(col(self.stack, gap=0))
        self.setFocusProxy(tree)
        tree.row_changed.connect(lambda _key: self._offer())
        tree.row_activated.connect(self._on_activated)
        tree.properties_requested.connect(lambda _key: self.press("edit"))
        tree.delete_requested.connect(lambda _key: self.press("remove"))
        tree.set_menu(lambda _row: self.menu(self.buttons.present()))

    # ---- what subclasses may say

    def names(self, key: str) -> Sequence[str]:
        """What the row with that key is called, for plans and dialogs."""
        return (key,)

    def check(self) -> None:
        """Raises NasError where no dialog can end in a plan now."""

    def nothing(self) -> tuple[str, str, str, Sequence[Button]] | None:
        """In place of a table without rows: see `Stack.show_empty`."""
        return None

    # ---- what the page calls

    def show_state(self, state: Any, error: NasError | None = None) -> None:
        """The newest reading, None before the first, and why there is no newer one."""
        if state is not None:
            self.state, self._blocked = state, f"{error} {error.hint}".strip() if error else ""
            rows = self._rows(state, error is not None)
            self.tree.update_rows(rows)
            if rows or (nothing := self.nothing()) is None:
                self.stack.show_content()
            elif error is None:
                self.stack.show_empty(*nothing)
            if rows and not self.tree.current_key():
                self.tree.setCurrentIndex(self.tree.rows.index(0, 0))
            self._offer()
        if error is not None:
            self.stack.show_failed(error, self.state.read_at or None if self.state else None)

    def why_not(self, make: Callable[..., Any] | None, *about: object) -> str:
        """Why there is no such plan or dialog now, "" if there is one."""
        if self._blocked or make is None:
            return self._blocked
        if isinstance(make, type):
            return self.why_none(self.check)
        return self.why_none(partial(make, self.state, *about, self._profile.name))

    def act(self, make: Callable[..., Any], *about: object) -> None:
        """Open the dialog, or propose the plan, that `make` gives for the newest reading and these."""
        if isinstance(make, type):
            here = Here(self.state, self._profile, self.window(), self.desk)
            self.propose(lambda: self.ask(make(here, *about)))
        else:
            self.propose(lambda: make(self.state, *about, self._profile.name))

    def press(self, verb: str) -> bool:
        """The button with that id, if it makes sense for the chosen row; where it can't be pressed, say why."""
        found = next((one for one in self.buttons.present() if self.verbs[one].id == verb), None)
        if found is not None and not found.isEnabled():
            self.notice.emit("warn", found.toolTip())
        elif found is not None:
            found.click()
        return found is not None

    # ---- buttons

    def _offer(self) -> None:
        chosen = self.tree.current_row()
        self._said.set_text(next((cell.tip for cell in chosen.cells if cell.kind == "state"), "") if chosen else "")
        for one, verb in self.verbs.items():
            there = verb.alone or (chosen is not None and bool(verb.when(chosen.data)))
            self.buttons.set_present(one, there)
            why = self.why_not(verb.make, *self._about(verb)) if there else ""
            one.set_enabled(not why, why)

    def _about(self, verb: Verb) -> tuple[object, ...]:
        return verb.more if verb.alone else (*self.names(self.tree.current_key()), *verb.more)

    def _do(self, verb: Verb) -> None:
        if verb.make is None:
            self.asked.emit(verb.id, self.tree.current_row())
        else:
            self.act(verb.make, *self._about(verb))

    def _on_activated(self, _key: str) -> None:
        """Show what stands below the row, else open it."""
        index = self.tree.currentIndex().siblingAtColumn(0)
        if self.tree.rows.hasChildren(index):
            self.tree.setExpanded(index, not self.tree.isExpanded(index))
        else:
            self.press(self.opens)
