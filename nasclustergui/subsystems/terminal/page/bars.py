"""The banners above a terminal: its connection status, and a warning when it is inside a brick."""

from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.units import short_time
from nasclustergui.subsystem import NodeComponent
from nasclustergui.subsystems.terminal.model import TerminalPhase, TerminalStatus
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import Banner, Button, button, col


class ConnectionBar(QWidget):
    """Shows the connection status. Hidden while the shell is working normally."""

    def __init__(self, node: str) -> None:
        super().__init__()
        self._node = node
        self.reconnect_button: Button = button(_("Reconnect"), icon="rotate-cw", small=True)
        self.close_button: Button = button(_("Close"), "quiet", small=True)
        self.banner = Banner(DisplayState.INFO, title="", text="", buttons=(self.reconnect_button, self.close_button))
        self.setLayout(col(self.banner, gap=0))
        self.hide()

    def show_status(self, status: TerminalStatus, is_new_shell: bool, online: bool) -> None:
        """Show the status.

        `is_new_shell` is true just after a reconnect; `online` says whether the node itself responds.
        """
        message = self._message(status, is_new_shell, online)
        if message is None:
            self.setVisible(False)
            return
        self.banner.set_message(*message)
        ended = status.phase is TerminalPhase.ENDED
        self.reconnect_button.set_text(_("New shell") if ended else _("Reconnect"))
        disconnected = status.phase in (TerminalPhase.ENDED, TerminalPhase.LOST, TerminalPhase.FAILED)
        self.reconnect_button.setVisible(disconnected or status.phase is TerminalPhase.UNRESPONSIVE)
        self.close_button.setVisible(disconnected)
        self.setVisible(True)

    def _message(self, status: TerminalStatus, is_new_shell: bool, online: bool) -> tuple[str, str, str] | None:
        """Return the banner's state, title and text, or None to hide it."""
        since = short_time(status.since)
        node = self._node
        if status.phase is TerminalPhase.CONNECTING:
            return DisplayState.BUSY, _("Connecting to {node}").format(node=node), ""
        if status.phase is TerminalPhase.UNRESPONSIVE:
            text = _("The shell may still be running. Your input is sent when the node responds again.")
            if online:
                text = _(
                    "The node is responding again, but this connection is not. "
                    "If it does not recover within a minute, a new one is opened."
                )
            return DisplayState.STALE, _("{node} has not responded since {time}").format(node=node, time=since), text
        if status.phase is TerminalPhase.LOST:
            text = _(
                "Programs that were running here have ended, or will end when the node detects the "
                "disconnect. Programs in tmux or screen keep running unless the node was rebooted."
            )
            next_step = _("Reconnecting…") if online else _("A new shell opens as soon as the node is back online.")
            return (
                DisplayState.WARNING,
                _("Connection to {node} lost at {time}").format(node=node, time=since),
                f"{text} {next_step}",
            )
        if status.phase is TerminalPhase.ENDED:
            if status.exit_status is None:
                title = _("The shell exited at {time}").format(time=since)
            else:
                title = _("The shell exited at {time} with code {status}").format(time=since, status=status.exit_status)
            return DisplayState.STOPPED, title, ""
        if status.phase is TerminalPhase.FAILED and status.error is not None:
            return DisplayState.CRITICAL, str(status.error), status.error.hint
        if is_new_shell:
            text = _(
                "Programs from the previous shell have ended. Programs in tmux or screen are still running "
                "unless the node was rebooted."
            )
            return (
                DisplayState.INFO,
                _("New shell on {node} since {time}").format(node=node, time=short_time(status.opened_at)),
                text,
            )
        return None


class BrickWarningBar(Banner):
    """Warns that the working directory is inside a brick, which only GlusterFS may modify."""

    def __init__(self) -> None:
        super().__init__(DisplayState.WARNING, _("You are inside a brick"), " ")

    def show_brick(self, directory: str, brick: NodeComponent, node: str) -> None:
        title = _("You are inside a brick of volume {volume}: {path}").format(volume=brick.belongs_to, path=directory)
        text = _(
            "Changes made here bypass GlusterFS: the replicas diverge, and self-heal may revert or propagate "
            "your change. Mount the volume and work there instead: mount -t glusterfs {node}:/{volume} /mnt"
        ).format(node=node, volume=brick.belongs_to)
        self.set_message(DisplayState.WARNING, title, text)
