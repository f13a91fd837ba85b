"""The terminal window and its widgets."""

from nasclustergui.subsystems.terminal.page.controller import TerminalController

__all__ = ["FLOW"]
FLOW = TerminalController  # The main window creates this class to handle the "terminal.…" actions
