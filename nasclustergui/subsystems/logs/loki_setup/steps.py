"""The steps that install, configure and remove Loki and Alloy on one node."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.codec import to_plain
from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Risk, Step
from nasclustergui.core.postcondition import Postcondition, command_succeeds, unit_is_enabled
from nasclustergui.core.resources import compact_script
from nasclustergui.machines.firewall.model import PortRule
from nasclustergui.machines.firewall.steps import firewall_steps
from nasclustergui.machines.packages import package_command, packages_are_installed
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.logs.collect.plans import write_file_step
from nasclustergui.subsystems.logs.collect.postconditions import LOKI_PORT, files_are_deleted, unit_is_stopped
from nasclustergui.subsystems.logs.loki_setup.config_files import ServiceFiles, alloy_files, loki_files
from nasclustergui.subsystems.logs.loki_setup.firewall import close_port_steps
from nasclustergui.subsystems.logs.loki_setup.model import SETTINGS_FILE, LogProgram, LokiNodeFacts, LokiSpec

REPOSITORY_URL = "https://apt.grafana.com"
REPOSITORY_KEY = "B53AE77BADB630A683046005963FA27710458545"
START_TIMEOUT = 120.0  # seconds
_ALLOY_PORT = 12346  # not the default, which an Alloy of the administrator may use
_REPOSITORY_FILES = ("/etc/apt/sources.list.d/nascluster-grafana.list", "/etc/apt/keyrings/nascluster-grafana.asc")
# Loki refuses all lines once its file system is 90 % full.
_CHECK_NODE = """usage=$(df --output=avail,pcent -k -- "$1") || exit
echo "$usage" | awk 'NR == 2 { exit !($1 >= 1048576 && $2 + 0 < 85) }' || { echo "$2" >&2; exit 1; }
systemd-run --quiet --wait --collect -p IPAddressDeny=any bash -c '! echo >/dev/udp/127.0.0.2/9' ||
  { echo "$3" >&2; exit 1; }"""
_CREATE_STORAGE = """id "$1" || useradd --system --user-group --home-dir "$2" --shell /usr/sbin/nologin "$1" || exit
install -d -m 0700 -o "$1" -g "$1" -- "$2" """
_START = 'systemctl daemon-reload && systemctl enable "$1" && systemctl restart "$1" && echo "$3" >"$2.started"'
_HTTP_GET = r"""exec 3<>"/dev/tcp/$1/$2" && printf 'GET %s HTTP/1.0\r\n\r\n' "$3" >&3 && reply=$(cat <&3) &&
[[ $reply == HTTP/1.?\ 200*"$4"* ]] || { echo "$reply" | tail -n 1 >&2; exit 1; }"""


def check_step(spec: LokiSpec) -> Step:
    """Return the step that refuses a node without enough space, or on which access cannot be restricted."""
    no_space = _("{directory} needs at least 1 GiB of free space and must be less than 85 % full.")
    no_filter = _("systemd cannot filter IP addresses on this node, so Loki would be open to everybody.")
    command = shell(_CHECK_NODE, spec.storage, no_space.format(directory=spec.storage), no_filter)
    step = Step(_("Check the free space and the IP filter"), spec.node, command, "nodes")
    return replace(step, unverified=_("This check changes nothing."))


def missing_programs(facts: LokiNodeFacts, spec: LokiSpec) -> list[LogProgram]:
    needed = {LogProgram.LOKI: facts.node == spec.node, LogProgram.ALLOY: not facts.runs_promtail}
    return [program for program in LogProgram if needed[program] and program not in facts.installed]


def needs_repository(facts: LokiNodeFacts, spec: LokiSpec) -> bool:
    return not facts.has_repository and any(not spec.package_file(item).path for item in missing_programs(facts, spec))


def install_steps(facts: LokiNodeFacts, spec: LokiSpec) -> Iterator[Step]:
    """Yield the steps that install what the node lacks. Raises InvalidInput if there is no source for it."""
    programs = missing_programs(facts, spec)
    if programs and not facts.has_apt:
        text = _("{node} does not use apt. Install {packages} there first.")
        raise InvalidInput(text.format(node=facts.node, packages=", ".join(programs)))
    if needs_repository(facts, spec):
        if not spec.add_repository:
            hint = _("Agree to add Grafana's package repository, or supply package files.")
            raise InvalidInput(_("Debian has no packages of Loki and Alloy."), field="add-repository", hint=hint)
        command = package_command(compact_script("logs", "add_repository.sh"), REPOSITORY_URL, REPOSITORY_KEY)
        is_known = shell('apt-cache policy alloy | grep -F -- "$1"', REPOSITORY_URL)
        yield _setup_step(_("Add Grafana's package repository"), facts, command).verified_by(
            command_succeeds(_("apt offers packages from {url}").format(url=REPOSITORY_URL), is_known)
        )
    for program in programs:
        command = package_command(
            compact_script("logs", "install_program.sh"), program.value, *spec.package_file(program)
        )
        title = _("Install {packages}").format(packages=program)
        yield _setup_step(title, facts, command).verified_by(packages_are_installed([program.value]))


def port_rules(spec: LokiSpec) -> list[PortRule]:
    return [PortRule(LOKI_PORT, sources=spec.allowed_addresses)]


def loki_steps(facts: LokiNodeFacts, spec: LokiSpec) -> Iterator[Step]:
    """Yield the steps that Loki's node still needs after the installation."""
    program = LogProgram.LOKI
    previous = facts.spec or spec
    yield from close_port_steps(facts.node, facts.firewall, {*previous.allowed_addresses} - {*spec.allowed_addresses})
    if facts.spec != spec:
        text = json.dumps(to_plain(spec), indent=2) + "\n"
        step = write_file_step(facts.node, _("Save Loki's settings"), SETTINGS_FILE, text, replaces=True)
        if spec.retention_days < previous.retention_days:
            step = replace(step, risk=Risk.DESTRUCTIVE, undo_text=_("No undo: older logs are deleted"))
        yield step
    files = loki_files(spec)
    if files.digest not in facts.running_digests:
        command = shell(_CREATE_STORAGE, program.unit, spec.data_directory)
        is_writable = Command(("runuser", "-u", program.unit, "--", "test", "-w", spec.data_directory))
        yield _setup_step(_("Create Loki's user and directory"), facts, command).verified_by(
            command_succeeds(_("Loki can write to {directory}").format(directory=spec.data_directory), is_writable)
        )
        yield from _service_steps(
            facts, program, files, _responds(_("Loki is ready"), spec.address, LOKI_PORT, "/ready")
        )
    yield from firewall_steps(facts.node, facts.firewall, port_rules(spec))


def alloy_steps(facts: LokiNodeFacts, spec: LokiSpec) -> Iterator[Step]:
    """Yield the steps that the node's Alloy still needs after the installation."""
    files = alloy_files(facts, spec)
    if facts.runs_promtail or files.digest in facts.running_digests:
        return
    is_ready = _responds(_("Alloy is ready"), "127.0.0.1", _ALLOY_PORT, "/-/ready")
    description = _("Loki has received logs of {node}").format(node=facts.node)
    path = "/loki/api/v1/label/node/values"
    has_shipped = _responds(description, spec.address, LOKI_PORT, path, containing=f'"{facts.node}"')
    yield from _service_steps(facts, LogProgram.ALLOY, files, is_ready, has_shipped)


def removal_steps(facts: LokiNodeFacts) -> Iterator[Step]:
    """Yield the steps that remove all that the setup has added to the node."""
    if LogProgram.ALLOY in facts.managed:
        yield _remove_program(facts, LogProgram.ALLOY, "/var/lib/nascluster-alloy")
    if facts.spec or LogProgram.LOKI in facts.managed:
        spec = facts.spec or LokiSpec(facts.node, address="")
        yield from close_port_steps(facts.node, facts.firewall, spec.allowed_addresses)
        step = _remove_program(facts, LogProgram.LOKI, spec.data_directory)
        yield replace(step, risk=Risk.DESTRUCTIVE, undo_text=_("Cannot be undone"))
    if facts.has_own_repository:
        command = shell('rm -f -- "$@" /var/lib/apt/lists/apt.grafana.com_*', *_REPOSITORY_FILES)
        yield _removal_step(_("Remove Grafana's package repository"), facts, command).verified_by(
            files_are_deleted(*_REPOSITORY_FILES)
        )


def _remove_program(facts: LokiNodeFacts, program: LogProgram, data_directory: str) -> Step:
    paths = (program.config_file, data_directory)
    command = package_command(compact_script("logs", "remove_program.sh"), program.value, *paths)
    step = _removal_step(_("Remove {name}").format(name=program.capitalize()), facts, command)
    return step.verified_by(unit_is_stopped(program.unit), files_are_deleted(program.unit_file, *paths))


def _service_steps(
    facts: LokiNodeFacts, program: LogProgram, files: ServiceFiles, *postconditions: Postcondition
) -> Iterator[Step]:
    exists = program in facts.managed
    name = program.capitalize()
    yield write_file_step(
        facts.node, _("Configure {name}").format(name=name), program.config_file, files.config, replaces=exists
    )
    yield write_file_step(facts.node, _("Install the service"), program.unit_file, files.unit, replaces=exists)
    command = shell(_START, program.unit, program.config_file, files.digest, timeout=START_TIMEOUT)
    yield _setup_step(_("Start {name}").format(name=name), facts, command).verified_by(
        unit_is_enabled(program.unit), *postconditions
    )


def _responds(description: str, address: str, port: int, path: str, containing: str = "") -> Postcondition:
    argv = ("timeout", "10", "bash", "-c", _HTTP_GET, "get", address, str(port), path, containing)
    return command_succeeds(description, Command(argv, root=False), timeout=START_TIMEOUT)


def _setup_step(title: str, facts: LokiNodeFacts, command: Command) -> Step:
    return Step(title, facts.node, command, "nodes", risk=Risk.CAUTION, undo_text=_("Undo: remove Loki"))


def _removal_step(title: str, facts: LokiNodeFacts, command: Command) -> Step:
    return Step(title, facts.node, command, "nodes", risk=Risk.CAUTION, undo_text=_("Undo: set up Loki again"))
