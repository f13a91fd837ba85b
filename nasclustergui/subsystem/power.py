"""What a subsystem contributes when nodes are shut down and started. See docs/design/power.md."""

from collections.abc import Iterable
from dataclasses import dataclass
from enum import IntEnum, auto
from typing import NamedTuple

from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.profile import Profile
from nasclustergui.subsystem.lifecycle import LifecycleSteps


class PowerStage(IntEnum):
    """The order of a shutdown. All nodes finish a stage before the next one begins; the start runs backwards."""

    AUTOMATION = auto()  # What would react to the shutdown
    CLIENT_ACCESS = auto()
    CONTAINERS = auto()
    MOUNTS = auto()
    METADATA = auto()
    STORAGE = auto()
    COORDINATION = auto()


@dataclass(frozen=True)
class PowerTask:
    """Something to stop wherever it runs. The node finds that out itself, so it also works without the application.

    Attributes:
        key: Names the task's record on the nodes, so it must never change.
        name: What is stopped, for the titles of steps.
        units: Patterns of systemd units, in the order in which they stop.
        processes: Process names, which find units with other names.
        script: Shell functions that replace those of resources/power/task.sh, and that get the `arguments`.
        nodes: The only nodes on which it runs, or () for all.
        stop_title: Replaces the title "Stop …". Likewise `start_title`.
        blocks_start: If False, a failure to start it is reported only after everything else has been started.
    """

    key: str
    stage: PowerStage
    name: str
    units: tuple[str, ...] = ()
    processes: tuple[str, ...] = ()
    script: str = ""
    arguments: tuple[str, ...] = ()
    nodes: tuple[str, ...] = ()
    stop_title: str = ""
    start_title: str = ""
    blocks_start: bool = True

    def runs_on(self, node: str) -> bool:
        return not self.nodes or node in self.nodes


class PowerOffSteps(NamedTuple):
    """The steps around one node's power-off. Those `before` are undone if it fails; those `after` use other nodes."""

    before: tuple[Step, ...] = ()
    after: tuple[Step, ...] = ()


class PowerHooks[S]:
    """Hooks for shutting down one node, and for shutting down and starting the whole cluster."""

    def node_shutdown_steps(self, state: S, node: str) -> LifecycleSteps:
        """Return the last steps before the node reboots or powers off while the others keep serving.

        They are not undone, so they must do no harm if the node stays up. See `machines.shutdown_hooks`.
        """
        return LifecycleSteps()

    def steps_around_power_off(self, state: S, node: str) -> PowerOffSteps:
        """Return the steps that keep clients away from a node that is shut down without a drain."""
        return PowerOffSteps()

    def power_tasks(self, profile: Profile) -> Iterable[PowerTask]:
        """Return what to stop. It is asked even if the profile lacks the service. Tasks of a stage are independent."""
        return ()

    def shutdown_consequences(self, state: S) -> Iterable[Consequence]:
        """Return what the user must know before a shutdown. A critical consequence prevents it."""
        return ()

    def start_postconditions(self, profile: Profile, without: tuple[str, ...]) -> Iterable[Postcondition]:
        """Return what must hold after a start, besides the probes. The nodes in `without` were left out."""
        return ()
