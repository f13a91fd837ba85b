"""The banner that suggests the first step in a new cluster."""

from PySide6.QtCore import Signal

from nasclustergui.core.events import Action
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.banner import Banner
from nasclustergui.ui.widgets.parts import button

FirstStep = tuple[str, str, Action]  # title, explanation and button


def suggest_first_step(state: ClusterState) -> FirstStep | None:
    """Return the suggested first step, or None if the cluster is already set up or that is unknown."""
    online = [node.name for node in state.nodes.nodes if node.online]
    for subsystem, subsystem_state in state.fresh_subsystem_states:
        not_yet_joined = subsystem.incomplete_nodes(subsystem_state, state.profile)
        if step := subsystem.setup_suggestion(subsystem_state, [name for name in online if name in not_yet_joined]):
            return step
    return None


class FirstStepBanner(Banner):
    """Suggests the first step in a new cluster. Its signal carries the command of its button."""

    action_requested = Signal(str)

    def __init__(self) -> None:
        self.action_button = button("", "primary", on_click=lambda: self.action_requested.emit(self._command))
        super().__init__(DisplayState.INFO, title="", text="", buttons=[self.action_button])
        self._command = ""
        self.hide()

    def show_step(self, step: FirstStep | None, is_primary: bool) -> None:
        """Show the step. `is_primary` says that no problem on the page is more urgent."""
        self.setVisible(step is not None)
        if step is not None:
            title, text, action = step
            self._command = action.command
            self.set_message(DisplayState.INFO, title, text)
            self.action_button.set_text(action.label)
            self.action_button.set_kind("primary" if is_primary else "normal")
