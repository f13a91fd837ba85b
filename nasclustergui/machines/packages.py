"""Install packages on a node, and find out which are installed.

Packages have their Debian names. apt is tested against real nodes; dnf is not tested.
"""

import shlex
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from functools import partial
from typing import TYPE_CHECKING

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise, gather_outcomes
from nasclustergui.core.plan import Plan, Step
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.core.resources import Script, load_compact_script
from nasclustergui.machines.package_errors import package_error
from nasclustergui.machines.scripts import require_tagged_lines, shell

if TYPE_CHECKING:
    from nasclustergui.remote.node import Node, Nodes

LOCK_FILE = "/run/nascluster-packages.lock"
# An installation continues when its step is cancelled, so a script that undoes it starts with this line.
AWAIT_INSTALL_SCRIPT = f"[ ! -e {LOCK_FILE} ] || flock {LOCK_FILE} true\n"
INSTALL_TIMEOUT = 1800.0
_AVAILABILITY_TIMEOUT = 600.0
_OPTIONAL_PACKAGES = {"docker-cli", "wsdd2"}  # `apt_install` skips or replaces them if the sources lack them.

_INSTALL = """if command -v apt-get >/dev/null; then apt_install "$@"
else dnf install -y --refresh --setopt=install_weak_deps=False $(for package; do rpm_name "$package"; done)
fi"""
_ARE_INSTALLED = Script(
    'for package; do installed_version "$package" >/dev/null || { echo "$package" >&2; exit 1; }; done',
    name="packages/are_installed",
)
_READ = Script(
    """if command -v apt-get >/dev/null; then echo @manager apt
elif command -v dnf >/dev/null; then echo @manager dnf; fi
for package; do version=$(installed_version "$package") && echo "@installed $package $version"; done
echo @end""",
    name="packages/installed",
)


class PackageManager(StrEnum):
    APT = "apt"
    DNF = "dnf"


@dataclass(frozen=True)
class PackageFacts:
    """A node's package manager (None if it is not supported), and the versions of the queried packages that it has."""

    manager: PackageManager | None
    installed: Mapping[str, str]

    def missing(self, packages: Iterable[str]) -> tuple[str, ...]:
        """Return those of the packages that are not installed, without duplicates."""
        return tuple(name for name in dict.fromkeys(packages) if name not in self.installed)


def read_packages(node: Node, packages: Sequence[str], job: Job | None = None) -> PackageFacts:
    """Read which of the packages are installed. Raises NasError."""
    result = node.run(_query(_READ, packages).as_side_effect_free(), job)
    tags = require_tagged_lines(node.name, result)
    entries = (line.partition(" ") for line in tags.get("installed", ()))
    return PackageFacts(
        manager=PackageManager(tags["manager"][0]) if "manager" in tags else None,
        installed={name: version for name, _blank, version in entries},
    )


def apt_script_command(script: str, *args: str, timeout: float | None = INSTALL_TIMEOUT) -> Command:
    """Return a command for a script that calls `apt_install`, `apt_get` or `apt_repair` (resources/packages/apt.sh).

    The script runs to its end even if the connection is lost, and only one runs on a node at a time. Installing
    restarts no service that was there before.
    """
    policy = shlex.quote(load_compact_script("packages", "restart_policy.sh"))
    functions = f"restart_policy={policy}\n" + load_compact_script("packages", "without_restarts.sh", "apt.sh")
    detached = ("sh", "-c", functions + script, "sh", *args)
    return shell(load_compact_script("packages", "detach.sh"), LOCK_FILE, *detached, timeout=timeout)


def is_package_command(command: Command) -> bool:
    return LOCK_FILE in command.argv


def require_apt_for_plan(nodes: Nodes, plan: Plan, job: Job) -> None:
    """Raise InvalidInput if a step needs apt on a node without it, so that the plan does not stop halfway."""
    tasks = {step.node: partial(read_packages, nodes[step.node], ()) for step in plan.steps if _needs_apt(step.command)}
    results = gather_outcomes(tasks, job) if tasks else {}
    if unsupported := [name for name, facts in results.items() if lacks_apt(facts)]:
        raise missing_apt_error(unsupported, hint=_("Install the service manually, then use “Discover services…”."))


def lacks_apt(facts: PackageFacts | NasError) -> bool:
    """Return whether a node is known to have no apt."""
    return isinstance(facts, PackageFacts) and facts.manager is not PackageManager.APT


def require_available_packages(nodes: Nodes, plan: Plan, job: Job) -> None:
    """Raise CommandFailed if apt could not install a plan's packages. The plan must not add package sources."""
    tasks = {name: partial(_require_available, nodes[name], names) for name, names in required_packages(plan).items()}
    if tasks:
        job.report_progress(_("Checking the package sources…"))
        gather_or_raise(tasks, job)


def required_packages(plan: Plan) -> dict[str, set[str]]:
    """Return the packages that a plan must install on each node, going by its `packages_are_installed` conditions."""
    prefix = _query(_ARE_INSTALLED, ()).argv
    by_node: dict[str, set[str]] = {}
    for step in plan.steps:
        for condition in step.postconditions:
            if condition.command and condition.command.argv[: len(prefix)] == prefix:
                names = {str(word) for word in condition.command.argv[len(prefix) :]}
                by_node.setdefault(step.node, set()).update(names - _OPTIONAL_PACKAGES)
    return by_node


def _require_available(node: Node, packages: Iterable[str], job: Job) -> None:
    script = load_compact_script("packages", "check_available.sh")
    command = shell(script, *sorted(packages), timeout=_AVAILABILITY_TIMEOUT).as_side_effect_free()
    result = node.run(command, job)
    if result.status:
        raise package_error(node.name, command, result)


def _needs_apt(command: Command) -> bool:
    return is_package_command(command) and not any(str(word).endswith(_INSTALL) for word in command.argv)


def missing_apt_error(nodes: Sequence[str], *, hint: str, field: str = "nodes") -> InvalidInput:
    text = _("This needs a distribution with apt, such as Debian. There is no apt on {nodes}.")
    return InvalidInput(text.format(nodes=summarize_names(nodes)), field=field, hint=hint)


def install_packages(packages: Sequence[str]) -> Command:
    """Return the command that refreshes the package lists and installs the packages ("name" or "name=version")."""
    return apt_script_command(load_compact_script("packages", "rpm_name.sh") + _INSTALL, *packages)


def packages_are_installed(packages: Sequence[str]) -> Postcondition:
    """Return the postcondition that the packages are installed and configured."""
    description = _("Installed: {packages}").format(packages=", ".join(packages))
    return command_succeeds(description, _query(_ARE_INSTALLED, packages))


def install_step(node: str, packages: Sequence[str]) -> Step:
    """Return the step that installs the packages ("name" or "name=version"). It is safe to repeat."""
    names = [package.partition("=")[0] for package in packages]
    return Step(
        title=_("Install {packages}").format(packages=", ".join(names)),
        node=node,
        command=install_packages(packages),
        driver="nodes",
        undo_text=_("Undo: remove the packages"),
        postconditions=(packages_are_installed(names),),
    )


def _query(script: Script, packages: Sequence[str]) -> Command:
    return shell(script.with_prelude(load_compact_script("packages", "rpm_name.sh", "query.sh")), *packages)
