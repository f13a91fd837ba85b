"""Postconditions: what must be observed after a step before the step counts as done."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.patience import Obstacle

DEFAULT_TIMEOUT = 20.0  # seconds
# Special values of `Postcondition.verifier`
COMMAND_VERIFIER = "command"  # The executor runs the postcondition's `command`.
TASK_WAITER_VERIFIER = "follow"  # Already checked while the driver waited for `Step.background_task`.


@dataclass(frozen=True)
class Postcondition:
    """A statement about the cluster that the executor verifies after a step. It is plain data, stored with the plan.

    Attributes:
        description: A sentence without a full stop, such as "Volume data is started".
        verifier: The name of the driver's function that checks it.
        args: Plain data for that function. Never a secret.
        timeout: Seconds for which the check is retried before it fails.
        driver: The driver that has the verifier, or "" for the step's driver.
        command: See `command_succeeds`.
    """

    description: str
    verifier: str
    args: Mapping[str, str] = field(default_factory=dict)
    timeout: float = DEFAULT_TIMEOUT
    driver: str = ""
    command: Command | None = None


def command_succeeds(
    description: str,
    command: Command,
    *,
    expected_output: str | None = None,
    node: str = "",
    timeout: float = DEFAULT_TIMEOUT,
) -> Postcondition:
    """Require that a read-only command exits with status 0.

    If `expected_output` is given, the command must also print it. Surrounding whitespace is ignored.

    It runs on `node`, or by default on the step's node.
    """
    args = {}
    if node:
        args["node"] = node
    if expected_output is not None:
        args["output"] = expected_output
    return Postcondition(description, COMMAND_VERIFIER, args, timeout=timeout, command=command)


def verified_by_task_waiter(description: str) -> Postcondition:
    """Document a postcondition that the driver already checks while it waits for the step's background work."""
    return Postcondition(description, TASK_WAITER_VERIFIER)


def unit_is_active(unit: str) -> Postcondition:
    """Require that the systemd unit is running."""
    description = _("{unit} is running").format(unit=unit)
    return command_succeeds(description, Command(("systemctl", "is-active", "--", unit), needs_root=False))


def unit_is_enabled(unit: str) -> Postcondition:
    """Require that the systemd unit is permanently enabled."""
    description = _("{unit} starts at boot").format(unit=unit)
    command = Command(("systemctl", "is-enabled", "--", unit), needs_root=False)
    return command_succeeds(description, command, expected_output="enabled")


class PostconditionUnsatisfiable(NasError):
    """Raised by a verifier when waiting longer cannot make its postcondition true."""


class PostconditionPending(NasError):
    """Raised by a verifier instead of returning a difference, so that a long timeout is not spent on it in vain."""

    def __init__(self, obstacle: Obstacle) -> None:
        super().__init__(obstacle.text)
        self.obstacle = obstacle


class PostconditionFailed(NasError):
    """A step's command succeeded, but its effect was not observed."""

    def __init__(self, title: str, expected: str, differences: Sequence[str]) -> None:
        summary = _("“{title}” was applied, but is not in effect.").format(title=title)
        expectation = _("Expected: {expected}.").format(expected=expected)
        hint = _("Find the cause of the difference before you try again.")
        super().__init__(join_sentences(summary, expectation, *differences), hint=hint)
