"""Plans: changes as data that can be shown, run, stored, printed and resumed."""

import shlex
import time
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field, replace
from difflib import unified_diff
from enum import StrEnum
from itertools import islice

from nasclustergui.core.command import Command
from nasclustergui.core.daemon_stop import DaemonStop
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _
from nasclustergui.core.masking import mask_secret_patterns
from nasclustergui.core.ports import ListeningService
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.profile import Environment, Profile
from nasclustergui.core.stored import stored_as
from nasclustergui.core.text import printable_lines

FRESH_SECONDS = 2.0  # Seconds for which a state that was read for a plan counts as fresh.
# The `driver_args` of a step whose standard input is a file without secrets, which the plan then shows.
SHOW_STDIN: Mapping[str, str] = {"input": "shown"}
# The same for a script of the application, which the plan folds like one in the arguments.
SCRIPT_ON_STDIN: Mapping[str, str] = {"input": "script"}
# A key of `driver_args`: if the command fails with this text, the step's task and postconditions still decide.
TOLERATED_FAILURE = "tolerated_failure"
LIST_MARKER = "• "


class Risk(StrEnum):
    """The risk level of a step or plan. Use `Risk.worst` to compare levels."""

    SAFE = "safe"  # Read-only, or can be undone immediately.
    CAUTION = "caution"  # Interrupts a service, but can be undone.
    DESTRUCTIVE = "destructive"  # Loses data or redundancy and cannot be undone.

    @staticmethod
    def worst(*risks: Risk) -> Risk:
        """Return the highest risk, or SAFE if none is given."""
        order = list(Risk)
        return max(risks, key=order.index, default=Risk.SAFE)


class AccessEffect(StrEnum):
    """How a plan changes who reaches files. A plan with any of these is not rated safe."""

    DISCONNECTS = "disconnects"
    WIDENS = "widens"
    OPENS_TO_EVERYONE = "opens-to-everyone"


@dataclass(frozen=True)
class Consequence:
    """One entry in a plan's list of consequences, with a severity, a headline and optional details.

    With `is_diff_excerpt`, the details are an excerpt of the steps' file changes, which the window shows in full
    instead. With `is_housekeeping`, it concerns only the application's maintenance, and is listed under the details.
    """

    severity: Severity
    title: str
    text: str = ""
    is_diff_excerpt: bool = field(default=False, compare=False)
    access_effect: AccessEffect | None = None
    is_housekeeping: bool = field(default=False, compare=False)


def bullet_list(items: Iterable[str]) -> str:
    """Return the text of a consequence that is shown as a list. Duplicates are left out."""
    return "\n".join(LIST_MARKER + item for item in dict.fromkeys(items))


@dataclass(frozen=True)
class FileChange:
    """The content of a file before and after a step. It is only shown, never stored."""

    name: str
    old: bytes = field(repr=False)
    new: bytes = field(repr=False)

    def diff(self) -> tuple[str, ...]:
        """Return the hunks of the unified diff, with secrets masked and control characters escaped."""
        before, after = (_split_lines(content) for content in (self.old, self.new))
        hunks = islice(unified_diff(before, after, lineterm=""), 2, None)  # Without the two file names
        return tuple(line[0] + printable_lines(mask_secret_patterns(line[1:])) for line in hunks)


def _split_lines(content: bytes) -> list[str]:
    """Split at line feeds only, so that a carriage return shows up in the diff."""
    return content.decode("utf-8", "surrogateescape").removesuffix("\n").split("\n") if content else []


@stored_as(
    auto_confirmed_prompts="prompts",
    unverified_reason="unverified",
    undo_command="undo",
    driver_args="args",
    export_success_marker="expect",
    background_task="follow",
    precondition="check",
    is_cleanup="closing",
)
@dataclass(frozen=True)
class Step:
    """One command of a plan.

    Attributes:
        title: For example "Stop volume scratch".
        node: The node's name in the profile. A driver may fall back to another node and notes that in the output. Empty
            if this workstation sends the request itself, as with etcd.
        driver: The subsystem that runs the step, its `precondition` and its `background_task`, such as "gluster".
        undo_text: A short note beside the step, such as "Can be undone".
        undo_command: The command that reverses the step if the job is cancelled during it, or later if the plan has
            `rollback_on_failure`.
        precondition: The name of a precondition that the driver checks against fresh state just before the step.
        background_task: The name of the background work that the command starts and the driver waits for.
        auto_confirmed_prompts: The confirmation prompts that the tool's script mode answers with yes.
        driver_args: Plain data for `precondition` and `background_task`, or `SHOW_STDIN` or `SCRIPT_ON_STDIN`.
        export_success_marker: Text that the output must contain, as some tools fail with status 0. Only the exported
            shell script uses it; a driver parses the output itself.
        is_cleanup: Whether it undoes an earlier, temporary step. If that step was done, it runs
            even when the plan fails or is cancelled. See `core.undo`.
        postconditions: What the executor must observe after the command and its `background_task` for the step to count
            as done.
        undo_postconditions: The same for `undo_command`.
        unverified_reason: A sentence on why the step's effect cannot be verified.
        is_bookkeeping: Whether it only writes the application's records, such as a silence. The window groups these.
        file_change: The file that it rewrites, which the window shows as a diff.
        parallel_group: The title of the group in which it runs in parallel with other nodes' steps. See `in_parallel`.
        shares_earlier_undo: Whether the nearest earlier `undo_command` on its node reverses this step too. It then
            counts as rolled back if its own `undo_postconditions` hold.
        undo_title: What `undo_command` does, such as "Start volume scratch". The default is "Undo:" and the title.
        daemon_stop: The daemon that it takes down. The reboot check's tests for that daemon then precede the step.
        stage: The title of the row into which the window folds it with its neighbours. See `as_stage`.
    """

    title: str
    node: str
    command: Command
    driver: str
    risk: Risk = Risk.SAFE
    undo_text: str = ""
    undo_command: Command | None = None
    precondition: str = ""
    background_task: str = ""
    auto_confirmed_prompts: tuple[str, ...] = ()
    driver_args: Mapping[str, str] = field(default_factory=dict)
    export_success_marker: str = ""
    is_cleanup: bool = False
    postconditions: tuple[Postcondition, ...] = ()
    undo_postconditions: tuple[Postcondition, ...] = ()
    unverified_reason: str = ""
    is_bookkeeping: bool = field(default=False, compare=False)
    file_change: FileChange | None = field(default=None, compare=False)
    parallel_group: str = ""
    shares_earlier_undo: bool = False
    undo_title: str = field(default="", compare=False)
    daemon_stop: DaemonStop | None = None
    stage: str = field(default="", compare=False)

    def with_postconditions(self, *conditions: Postcondition, after_undo: Iterable[Postcondition] = ()) -> Step:
        """Return the step with additional postconditions for its command and its undo command."""
        return replace(
            self,
            postconditions=(*self.postconditions, *conditions),
            undo_postconditions=(*self.undo_postconditions, *after_undo),
        )

    def with_daemon_stop(self, stop: DaemonStop) -> Step:
        return replace(self, daemon_stop=stop)

    def with_undo_title(self, title: str) -> Step:
        return replace(self, undo_title=title)

    @property
    def location(self) -> str:
        """The display name of the machine that runs the step."""
        return location_label(self.node)

    @property
    def shows_stdin(self) -> bool:
        """Whether its standard input is marked with `SHOW_STDIN` or `SCRIPT_ON_STDIN`."""
        return self.driver_args.get("input") in ("shown", "script")

    @property
    def command_text(self) -> str:
        """The command for display, with a key-value transaction or file content as a here-document.

        File content is included only if `driver_args` is `SHOW_STDIN`, and a script if it is `SCRIPT_ON_STDIN`. Other
        input is never shown, as it may be a password.
        """
        if self.command.stdin_file:
            return f"{self.command} < {shlex.quote(self.command.stdin_file.location)}"
        if self.driver_args.get("input") == "script":
            return f"printf '%s' {shlex.quote(self.command.stdin.decode())} | {self.command}"
        argv = self.command.argv
        transaction = not self.node and (argv[-1:] == ("txn",) or argv[1:3] == ("consul", "txn"))
        if not transaction and not self.shows_stdin:
            return str(self.command)
        secret = f"{self.command.stdin_secret}\n" if self.command.stdin_secret else ""
        text = mask_secret_patterns(self.command.stdin.decode("utf-8", "backslashreplace"))
        return f"{self.command} <<'END'\n{text}{secret}END"


def as_bookkeeping(step: Step) -> Step:
    return replace(step, is_bookkeeping=True)


def as_stage(title: str, steps: Iterable[Step]) -> tuple[Step, ...]:
    """Return the steps as one row of the plan dialog, for what is repeated on each node or for each user."""
    return tuple(replace(step, stage=title) for step in steps)


def sharing_earlier_undo(step: Step) -> Step:
    return replace(step, shares_earlier_undo=True)


def in_parallel(group: str, steps: Iterable[Step]) -> tuple[Step, ...]:
    """Return the steps as a group that runs in parallel across nodes, and in order on each node.

    `group` is the title that the job shows meanwhile. The plan continues when all nodes have finished.
    """
    return tuple(replace(step, parallel_group=group) for step in steps)


def without_repeats(steps: Iterable[Step]) -> list[Step]:
    """Keep the first of equal steps, for parts of a plan that each bring the same preparation."""
    kept: list[Step] = []
    for step in steps:
        if step not in kept:
            kept.append(step)
    return kept


def location_label(node: str) -> str:
    """Return the node's name, or "this workstation" if it is empty."""
    return node or _("this workstation")


@dataclass(frozen=True)
class Recipe:
    """The pure function that built a plan, with the states and arguments it was called with. See `core.recipe`.

    Attributes:
        planned_at: The Unix time for timestamps in the plan, such as in backup names, so that a rebuilt plan has the
            same ones.
        inputs_read_at: The monotonic time at which all states were read for this plan, or 0 if unknown.
    """

    plan_function: Callable[..., Plan]
    args: tuple[object, ...]
    kwargs: Mapping[str, object]
    planned_at: float
    inputs_read_at: float = 0.0

    @property
    def inputs_just_read(self) -> bool:
        """Whether the states were read just now, in response to the request for this plan."""
        return bool(self.inputs_read_at) and time.monotonic() - self.inputs_read_at < FRESH_SECONDS


@stored_as(
    rollback_on_failure="rollback",
    author="by",
    created_at="created",
    cancel_effect_text="cancel_effect",
    estimated_seconds="seconds",
    undo_text="undo",
    locked_resources="touches",
    confirmation_name="confirm",
    takes_cluster_lock="guarded",
)
@dataclass(frozen=True)
class Plan:
    """A change to the cluster: its steps, and everything the user must know before it runs.

    Attributes:
        title: For example "Delete volume scratch". Also the label of the button that runs it.
        cluster: The name of the only profile that it may run on.
        steps: Run in order until one fails.
        consequences: What the change means for data and clients. They are shown most severe first.
        undo_text: Sentences on how to reverse the change.
        confirmation_name: The name that the user must type to confirm a risky plan.
        locked_resources: The resource paths that it changes, such as "gluster/data/settings". Plans with overlapping
            paths run one after another.
        estimated_seconds: The estimated duration, or None if unknown.
        cancel_effect_text: What cancelling it partway leaves behind.
        rollback_on_failure: Whether completed steps are undone, newest first, after a failure or cancellation.
        takes_cluster_lock: False for plans that only create keys of their own (such as a
            possibly long wait for an etcd lock) and for breaking the cluster lock itself.
        rebuild_recipe: How to rebuild it from fresh state. None for stored plans and for plans whose steps check their
            own assumptions.
        follow_up_recipe: A plan that is shown and confirmed together with this one. It is rebuilt from fresh state when
            its turn comes; others may change the cluster in between. See `recipe.with_steps_of_chained_plans`.
        accepts_cluster_name: Whether `--confirm` also takes the cluster's name, which earlier releases asked for.
        has_closing_steps: False if the probes must stay as they are, as when it only stops or starts the cluster.
        checks_side_effects: False if there is nothing to compare, as for a shutdown, closing steps or a new password.
        affected_endpoints: If it leaves the servers and their settings alone, the keys of the endpoints whose
            access it can change. The check for new outages only contacts the others, and makes no round trips.
        undo_gains: Who regains access if it is undone later. They become consequences of the undo.
        listening_services: What it makes listen. Before it is shown, the session replaces them with the steps that open
            their ports in the nodes' firewalls.
        effect: What changes for people and files, in a few sentences without services or commands. It is shown first.
    """

    title: str
    cluster: str
    steps: tuple[Step, ...]
    consequences: tuple[Consequence, ...] = ()
    undo_text: str = ""
    confirmation_name: str = ""
    locked_resources: tuple[str, ...] = ()
    estimated_seconds: float | None = None
    cancel_effect_text: str = ""
    icon: str = "list-checks"
    created_at: float = field(default_factory=time.time)  # Unix time.
    author: str = ""  # The administrator who runs it.
    rollback_on_failure: bool = False
    takes_cluster_lock: bool = True
    rebuild_recipe: Recipe | None = field(default=None, compare=False, repr=False)
    follow_up_recipe: Recipe | None = field(default=None, compare=False, repr=False)
    accepts_cluster_name: bool = field(default=False, compare=False)
    has_closing_steps: bool = field(default=True, compare=False)
    checks_side_effects: bool = field(default=True, compare=False)
    affected_endpoints: tuple[str, ...] | None = field(default=None, compare=False)
    undo_gains: tuple[Consequence, ...] = field(default=(), compare=False)
    listening_services: tuple[ListeningService, ...] = field(default=(), compare=False)
    effect: str = field(default="", compare=False)

    @property
    def risk(self) -> Risk:
        return Risk.worst(self.step_risk, Risk.CAUTION if self.access_changes else Risk.SAFE)

    @property
    def step_risk(self) -> Risk:
        """The risk without the changes of access."""
        return Risk.worst(*(step.risk for step in self.steps))

    @property
    def access_changes(self) -> tuple[Consequence, ...]:
        return tuple(consequence for consequence in self.consequences if consequence.access_effect)

    @property
    def main_consequences(self) -> tuple[Consequence, ...]:
        """The consequences without the housekeeping, the gravest first."""
        return sort_by_severity(consequence for consequence in self.consequences if not consequence.is_housekeeping)

    @property
    def housekeeping(self) -> tuple[Consequence, ...]:
        return tuple(consequence for consequence in self.consequences if consequence.is_housekeeping)

    @property
    def opens_to_everyone(self) -> bool:
        return any(change.access_effect is AccessEffect.OPENS_TO_EVERYONE for change in self.consequences)

    @property
    def nodes(self) -> tuple[str, ...]:
        """The nodes that it runs on, in order and without duplicates."""
        return tuple(dict.fromkeys(step.node for step in self.steps if step.node))

    @property
    def auto_confirmed_prompts(self) -> tuple[str, ...]:
        """The prompts of all steps, without duplicates."""
        return tuple(dict.fromkeys(prompt for step in self.steps for prompt in step.auto_confirmed_prompts))

    @property
    def expected_results(self) -> tuple[str, ...]:
        """The descriptions of all postconditions, without duplicates."""
        return tuple(dict.fromkeys(condition.description for step in self.steps for condition in step.postconditions))

    @property
    def unverified_reasons(self) -> tuple[str, ...]:
        """The reasons why steps cannot be verified, without duplicates."""
        return tuple(dict.fromkeys(step.unverified_reason for step in self.steps if step.unverified_reason))

    @property
    def first_locked_resource(self) -> str:
        """The first resource path. Earlier releases use it to decide which plans must not run concurrently."""
        return self.locked_resources[0] if self.locked_resources else ""

    def with_postconditions(self, *conditions: Postcondition, after_undo: Iterable[Postcondition] = ()) -> Plan:
        """Return the plan with postconditions for its completion and for the completion of its rollback.

        They are attached to the last step that is not a cleanup step, and to the first step, whose undo runs last.
        """
        steps = list(self.steps)
        last = max(index for index, step in enumerate(steps) if not step.is_cleanup)
        steps[last] = steps[last].with_postconditions(*conditions)
        steps[0] = steps[0].with_postconditions(after_undo=after_undo)
        return replace(self, steps=tuple(steps))

    def with_author(self, author: str) -> Plan:
        return replace(self, author=author)


def required_confirmation(plan: Plan, profile: Profile) -> str:
    """Return the name that the user must type to confirm the plan, or "" if none is required.

    Destructive plans and those that open restricted files to everyone always require it; plans that interrupt a service
    only on production clusters. The name is the plan's `confirmation_name`, or else the cluster's name.
    """
    interrupts_production = plan.step_risk is Risk.CAUTION and profile.environment is Environment.PROD
    risky = plan.risk is Risk.DESTRUCTIVE or plan.opens_to_everyone or interrupts_production
    return (plan.confirmation_name or profile.name) if risky else ""


def is_confirmed(plan: Plan, profile: Profile, typed: str) -> bool:
    """Return whether the typed text matches the required confirmation, if any, ignoring surrounding whitespace."""
    expected = required_confirmation(plan, profile).strip()
    return not expected or typed.strip() == expected
