"""The window, connected to guests that have DRBD but no GlusterFS."""

from collections.abc import Callable

from nasclustergui.subsystems.drbd.health import main_finding
from nasclustergui.subsystems.drbd.model import Resource
from nasclustergui.subsystems.drbd.page.page import DrbdPage
from nasclustergui.subsystems.drbd.subsystem import DRBD
from tests.lab.app import App
from tests.lab.drbd_pair import WAIT_SECONDS


class DrbdApp(App):
    SAMPLE_INTERVAL = 15.0  # seconds; sampling is expensive on an emulated processor

    @property
    def drbd(self) -> DrbdPage:
        return self.workspace.services["drbd"]

    def wait_open(self) -> None:
        """Stop the other readings, which can saturate an emulated processor on a busy host, and wait for DRBD."""
        controller = self.controller
        for poller in (*controller.pollers.values(), controller.disk_poller, controller.discovery_poller):
            if poller is not controller.pollers["drbd"]:
                poller.stop()

        def is_read() -> bool:
            state = self.controller.state.fresh_state_of(DRBD)
            return state is not None and not any(node.error for node in state.nodes)

        self.wait(is_read, "DRBD to be read", WAIT_SECONDS)
        self.page("drbd")

    def describe(self) -> str:
        return f"{super().describe()}, {self.controller.state.state_of(DRBD)}"

    def resource(self, name: str = "r0") -> Resource:
        """Return the resource as the page shows it."""
        return self.drbd.table.state.resource(name)

    def wait_resource(self, condition: Callable[[Resource], object], what: str) -> None:
        self.wait(lambda: condition(self.resource()), what, WAIT_SECONDS)

    def wait_status(self, status: str) -> None:
        self.wait_resource(lambda resource: main_finding(resource).status == status, f"the status {status}")
