"""The list of options, the card for the selected one, and the staged changes that are applied in one plan."""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import partial

from PySide6.QtWidgets import QCheckBox, QMenu

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import N_, _, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.gluster.options.actions import option_actions
from nasclustergui.subsystems.gluster.options.model import POOL_SCOPE, OptionGroup, OptionSet, VolumeOption
from nasclustergui.subsystems.gluster.options.plans import plan_op_version, plan_options, plan_reset_all
from nasclustergui.subsystems.gluster.options.read import read_option_groups, read_options
from nasclustergui.subsystems.gluster.options.view import rows
from nasclustergui.subsystems.gluster.options.view.card import OptionCard
from nasclustergui.subsystems.gluster.options.view.edits import StagedChanges
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import GlusterSection, SectionData
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.section import tool_button
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    ContentStack,
    ElidedLabel,
    Label,
    Panel,
    Separator,
    as_widget,
    button,
    col,
    row,
    stretched,
)


@dataclass(frozen=True)
class OptionsReading:
    """The options as read at one time. `explicit` holds those that were set then, to detect later changes."""

    options: OptionSet
    groups: tuple[OptionGroup, ...]
    explicit: Mapping[str, str]


class OptionsSection(GlusterSection):
    """Shows and edits the options of one volume.

    Attributes:
        staged: The staged changes.
        reading: The background query of the options, with its latest `value` and `error`.
    """

    filter_placeholder = N_("Search options")
    is_pool = False

    def __init__(self, context: StorageContext) -> None:
        super().__init__(context)
        self.staged = StagedChanges()
        self._filter_text = ""
        self._pending_selection = ""  # an option to select once the options have been read
        self._unlisted_options: dict[str, VolumeOption] = {}
        self._shown: tuple[object, object] | None = None  # the inputs of the displayed list, and the view
        self._make_list()
        self.card = OptionCard()
        self._make_changes()
        side = col(stretched(self.card, factor=3), stretched(self.changes_card, factor=2), gap=12)
        option_list = Panel(col(stretched(self.list_stack), margins=(1, 1, 1, 8)))
        content = row(
            stretched(option_list, factor=3), stretched(as_widget(side), factor=2), gap=12, margins=(12, 12, 12, 4)
        )
        self.content_stack = ContentStack(
            as_widget(col(self.action_bar, stretched(content), gap=0)), _("Loading options…"), self._on_stop
        )
        self.setLayout(col(self.content_stack, gap=0))
        self.reading = self.add_polled_query(self._read, self._on_read, self.content_stack)
        self._connect()
        self.setFocusProxy(self.tree)
        self._show()

    # ---- Construction

    def _make_list(self) -> None:
        self.only_set_checkbox = QCheckBox(_("Changed only"))
        self.only_set_checkbox.setToolTip(_("Show only options that were set by a user or by gluster"))
        self.groups_button = button(_("Option groups"), icon="sliders-horizontal", small=True, has_menu=True)
        self._menu = QMenu(self.groups_button)
        self._menu.setToolTipsVisible(True)
        self.groups_button.setMenu(self._menu)
        self.action_set = ActionSet(self, option_actions(), handlers={"reset-all": self.propose_reset_all})
        buttons = [] if self.is_pool else [self.groups_button, *self.action_set.bar_buttons()]
        self.action_bar: ActionBar = ActionBar(buttons, left_widgets=[self.only_set_checkbox])
        if self.is_pool:
            self.action_bar.set_status(_("These options apply to the whole pool. Open a volume for its own options."))
        self.tree = rows.option_tree()
        self._custom_button = button(_("Set anyway"), icon="plus", on_click=self._on_custom)
        self.list_stack = ContentStack(self.tree, loading_text="")

    def _make_changes(self) -> None:
        self.changes_tree = rows.change_tree()
        self._count = Label(_("No pending changes"), "strong")
        self._note = Label("", "caption", "warn", wrap=True)
        self._source = ElidedLabel("", "caption", "text_muted", elide_middle=True)
        self.unstage_button = tool_button(
            _("Unstage"), "x", lambda: self._unstage(self.changes_tree.current_key()), "quiet"
        )
        self.discard_button = button(_("Discard all"), "quiet", small=True, on_click=self._on_discard)
        self.review_button = tool_button(_("Review plan…"), "list-checks", self.review)
        foot = row(
            self.unstage_button, self.discard_button, FLEXIBLE_SPACE, self.review_button, gap=4, margins=(8, 6, 10, 6)
        )
        head = col(self._count, self._source, self._note, gap=2, margins=(14, 10, 14, 6))
        self.changes_card = Panel(
            col(head, Separator(), stretched(self.changes_tree), Separator(), foot, gap=0, margins=(1, 1, 1, 1))
        )

    def _connect(self) -> None:
        self.content_stack.retry_requested.connect(self.reading.start)
        self.only_set_checkbox.toggled.connect(lambda _on: self._show())
        self.tree.current_row_changed.connect(lambda _key: self._show_card())
        self.tree.row_activated.connect(self._on_activated)
        self.tree.delete_requested.connect(self._on_delete)
        self.card.change_staged.connect(self.stage)
        self.card.review_requested.connect(self.review)
        self.card.op_version_requested.connect(
            lambda value: self.propose_with_state(plan_op_version, value, self._current_options())
        )
        self.changes_tree.current_row_changed.connect(lambda _key: self._show_buttons())
        self.changes_tree.row_activated.connect(self.select)
        self.changes_tree.delete_requested.connect(self._unstage)

    # ---- Called by the page

    def set_section_data(self, view: SectionData) -> None:
        """Show a new state. It includes the explicitly set options; if those changed, all options are read again."""
        super().set_section_data(view)
        self.staged.reconcile(self.explicit_values())
        if (
            self.latest_reading is not None
            and not self.is_pool
            and self.explicit_values() != self.latest_reading.explicit
        ):
            self.reading.refresh()
        self._show()

    def set_filter(self, text: str) -> None:
        """List the matching options and select the best match, so that its value can be entered at once."""
        self._filter_text = text
        self._show()
        if text.strip():
            names = (option.name for option in self.options().values() if option.matches(text))
            self.tree.select_key(min(names, key=lambda name: (text.strip() not in name, name), default=""))

    # ---- Reading

    @property
    def latest_reading(self) -> OptionsReading | None:
        """The latest reading, or None before the first one."""
        return self.reading.value

    def explicit_values(self) -> Mapping[str, str]:
        """Return the options that are known to be set explicitly."""
        if self.is_pool:
            return (
                {option.name: option.value for option in self.latest_reading.options if option.is_set}
                if self.latest_reading is not None
                else {}
            )
        return self.volume.options if self.volume is not None else {}

    def _read(self, pool: Pool, job: Job) -> OptionsReading | None:
        volume = self.volume
        if self.is_pool:
            return OptionsReading(read_options(pool, POOL_SCOPE, {}, job), groups=(), explicit={})
        if volume is None:
            return None
        return OptionsReading(
            read_options(pool, volume.name, volume.options, job), read_option_groups(pool, job), volume.options
        )

    def _on_read(self) -> None:
        if self.latest_reading is not None and self.reading.error is None:
            self.content_stack.show_content()
            self.staged.reconcile(self.explicit_values())
            self._menu.clear()
            for group in self.latest_reading.groups:
                entry = self._menu.addAction(group.title, partial(self.stage_group, group))
                entry.setToolTip(_("Source: {source}").format(source=group.source))
        self._show()
        if self._pending_selection:
            self.select(self._pending_selection)

    def _on_stop(self) -> None:
        self.reading.stop()
        self.content_stack.show_failed(NasError(_("The options were not loaded.")))

    # ---- Display

    def options(self) -> dict[str, VolumeOption]:
        """Return all options with their latest values, including unlisted ones that the user entered."""
        if self.latest_reading is None:
            return {}
        by_name = {**self.latest_reading.options.by_name, **self._unlisted_options}
        if self.is_pool:
            return by_name
        return {name: _with_current_value(option, self.explicit_values()) for name, option in by_name.items()}

    def _show(self) -> None:
        text = self._filter_text
        only_set = self.only_set_checkbox.isChecked()
        inputs = (self.latest_reading, tuple(self.staged.values()), text, only_set, dict(self.explicit_values()))
        if self.latest_reading is not None and (inputs, self.section_data) != self._shown:
            if self._shown is None or inputs != self._shown[0]:  # every poll creates a new view
                self._list_options(text, only_set)
            self._shown = inputs, self.section_data
            self._show_card()
        self._show_buttons()

    def _list_options(self, text: str, only_set: bool) -> None:
        option_rows = rows.option_rows(
            options=self.options().values(),
            edits=self.staged,
            filter_text=text,
            only_explicitly_set=only_set,
            expanded=self.is_pool,
        )
        self.tree.update_rows(option_rows)
        if text.strip() or only_set:
            self.tree.expandAll()
        self._show_list_state(bool(option_rows))
        self.changes_tree.update_rows(rows.change_rows(self.staged, self.staged.conflicts(self.explicit_values())))

    def _show_list_state(self, has_rows: bool) -> None:
        if has_rows:
            self.list_stack.show_content()
            return
        name = self._typed_name()
        text = (
            _("Gluster does not list this option.") if name else _("Try a different search term, or show all options.")
        )
        self.list_stack.show_empty("search", _("No matching options"), text, [self._custom_button])
        self._custom_button.setVisible(bool(name))
        if name:
            self._custom_button.set_text(_("Set “{name}” anyway").format(name=name))

    def _typed_name(self) -> str:
        text = self._filter_text.strip()
        plain = "." in text.strip(".") and " " not in text and text.isascii() and text.isprintable()
        return text if plain else ""

    def _show_card(self) -> None:
        key = self.tree.current_key()
        option = self.options().get(key)
        self.card.show_option(option, self.staged.get(key), self.volume, self.state)

    def _show_buttons(self) -> None:
        n = len(self.staged)
        conflicts = len(self.staged.conflicts(self.explicit_values()))
        text = ngettext("{n} pending change", "{n} pending changes", n).format(n=format_count(n))
        self._count.set_text(text if n else _("No pending changes"))
        self._source.setVisible(bool(self._source.text()))
        note = ngettext(
            "Someone else has changed {n} of these options in the meantime.",
            "Someone else has changed {n} of these options in the meantime.",
            conflicts,
        ).format(n=format_count(conflicts))
        self._note.set_text(note if conflicts else "")
        self._note.setVisible(bool(conflicts))
        unreadable = self.blocked_reason()
        self.review_button.set_enabled(bool(n) and not unreadable, unreadable or _("Stage a change first."))
        self.discard_button.set_enabled(bool(n), _("There are no pending changes."))
        self.unstage_button.set_enabled(bool(self.changes_tree.current_key()) and bool(n), _("Select a change."))
        self.action_set.update()

    # ---- Actions

    def select(self, key: str) -> None:
        """Select the named option and focus its value, clearing the filter if necessary."""
        self._pending_selection = key if self.latest_reading is None else ""
        if self.latest_reading is None:
            return
        if not self.tree.select_key(key):
            self.filter_reset_requested.emit()
            self.only_set_checkbox.setChecked(False)
            self.tree.select_key(key)
        self.card.focus_value()

    def stage(self, name: str, value: str | None) -> None:
        self.staged.stage(name, value, self.explicit_values().get(name))
        self._show()

    def stage_group(self, group: OptionGroup) -> None:
        """Stage the changes of an option group. Nothing is set until the plan is confirmed."""
        explicit = self.explicit_values()
        changes = {name: value for name, value in group.values.items() if explicit.get(name) != value}
        for name, value in changes.items():
            self.staged.stage(name, value, explicit.get(name))
        text = _("{profile}, from {source}") if changes else _("{profile} ({source}): all options already set")
        self._source.set_text(text.format(profile=group.title, source=group.source))
        self._show()

    def review(self) -> None:
        if reason := self.blocked_reason():
            self.toast_requested.emit(DisplayState.WARNING, reason)
        elif len(self.staged):
            self.propose_with_state(plan_options, self.volume, self.staged.new_values(), self._current_options())

    def action_reading(self) -> OptionsReading | None:
        return self.latest_reading

    def propose_reset_all(self) -> None:
        self.start_action(plan_reset_all, self._current_options())

    def _current_options(self) -> OptionSet:
        """Return all options with their latest values."""
        assert self.latest_reading is not None
        return replace(self.latest_reading.options, by_name=self.options())

    def _on_custom(self) -> None:
        name = self._typed_name()
        if name:
            self._unlisted_options[name] = VolumeOption(name)
            self._shown = None
            self._show()
            self.select(name)

    def _on_activated(self, key: str) -> None:
        if key.startswith(rows.GROUP_KEY_PREFIX):
            index = self.tree.currentIndex().siblingAtColumn(0)
            self.tree.setExpanded(index, not self.tree.isExpanded(index))
        else:
            self.card.focus_value()

    def _on_delete(self, key: str) -> None:
        option = self.options().get(key)
        if option is not None and option.is_set and not option.is_user_defined:
            self.stage(key, value=None)

    def _unstage(self, name: str) -> None:
        self.staged.pop(name, None)
        self._show()

    def _on_discard(self) -> None:
        self.staged.clear()
        self._source.set_text("")
        self._show()


class PoolOptionsSection(OptionsSection):
    is_pool = True


def _with_current_value(option: VolumeOption, explicit: Mapping[str, str]) -> VolumeOption:
    """Update an option with the explicit values from the latest poll."""
    value = explicit.get(option.name)
    if value is None and not option.is_set:
        return option
    return replace(option, value=value if value is not None else option.default or "", is_set=value is not None)
