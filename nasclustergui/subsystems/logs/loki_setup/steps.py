"""The steps that install, configure and remove Loki and Alloy on one node."""

import json
from collections.abc import Iterator
from dataclasses import replace
from urllib.parse import quote

from nasclustergui.core.codec import to_json_data
from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Risk, Step
from nasclustergui.core.ports import PortRule
from nasclustergui.core.postcondition import Postcondition, command_succeeds, unit_is_enabled
from nasclustergui.machines import grafana_packages
from nasclustergui.machines.files import (
    NO_BACKUP,
    replace_file_step,
)
from nasclustergui.machines.firewall.closing import close_port_steps
from nasclustergui.machines.firewall.steps import firewall_steps
from nasclustergui.machines.postconditions import HTTP_GET_SCRIPT, START_TIMEOUT, http_responds
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.service_catalog import LOKI_PORT
from nasclustergui.subsystems.logs.loki_setup.config_files import ServiceFiles, alloy_files, loki_files
from nasclustergui.subsystems.logs.loki_setup.model import SETTINGS_FILE, LogProgram, LokiNodeFacts, LokiSpec

DELIVERY_TIMEOUT = 300.0  # seconds; Alloy first sends the last 12 hours of the journal
_ALLOY_PORT = 12346  # not the default, which an Alloy of the administrator may use
# Loki refuses all lines once its file system is 90 % full.
_CHECK_NODE = """usage=$(df --output=avail,pcent -k -- "$1") || exit
echo "$usage" | awk 'NR == 2 { exit !($1 >= 1048576 && $2 + 0 < 85) }' || { echo "$2" >&2; exit 1; }
systemd-run --quiet --wait --collect -p IPAddressDeny=any bash -c '! echo >/dev/udp/127.0.0.2/9' ||
  { echo "$3" >&2; exit 1; }"""
_CREATE_STORAGE = """id "$1" || useradd --system --user-group --home-dir "$2" --shell /usr/sbin/nologin "$1" || exit
install -d -m 0700 -o "$1" -g "$1" -- "$2" """
_START = 'rm -f "$2.started" && systemctl daemon-reload && systemctl enable "$1" && systemctl restart "$1"'
# Each start of Alloy has an ID of its own, so earlier lines in Loki cannot pass for the test line.
_START_ID = "$(systemctl show -p InvocationID --value nascluster-alloy)"
_LOG_TEST_LINE = f'echo "Delivery test {_START_ID}" | systemd-cat -t nascluster'
_FIND_TEST_LINE = f"""id={_START_ID} now=$(date +%s)
set -- "$1" "$2" "$3%22${{id:?}}%22&start=$((now - 900))&end=$((now + 1))" "$id"
{HTTP_GET_SCRIPT}"""


def preflight_step(spec: LokiSpec) -> Step:
    """Return the step that refuses a node without enough space, or on which access cannot be restricted."""
    no_space = _("{directory} needs at least 1 GiB of free space and must be less than 85 % full.")
    no_filter = _("systemd cannot filter IP addresses on this node, so Loki would be open to everybody.")
    command = shell(_CHECK_NODE, spec.storage_directory, no_space.format(directory=spec.storage_directory), no_filter)
    step = Step(_("Check the free space and the IP filter"), spec.node, command, driver="nodes")
    return replace(step, unverified_reason=_("This check changes nothing."))


def missing_programs(facts: LokiNodeFacts, spec: LokiSpec) -> list[LogProgram]:
    needed = {LogProgram.LOKI: facts.node == spec.node, LogProgram.ALLOY: not facts.runs_promtail}
    return [program for program in LogProgram if needed[program] and program not in facts.installed_programs]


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
        yield grafana_packages.add_repository_step(facts.node)
    if facts.needs_new_repository_key:
        yield grafana_packages.renew_key_step(facts.node)
    for program in programs:
        yield from grafana_packages.install_steps(facts.node, program.value, spec.package_file(program))


def port_rules(spec: LokiSpec) -> list[PortRule]:
    return [PortRule(LOKI_PORT, sources=spec.allowed_addresses)]


def loki_steps(facts: LokiNodeFacts, spec: LokiSpec) -> Iterator[Step]:
    """Yield the steps that Loki's node still needs after the installation."""
    program = LogProgram.LOKI
    previous = facts.stored_spec or spec
    yield from close_port_steps(
        facts.node, facts.firewall, LOKI_PORT, {*previous.allowed_addresses} - {*spec.allowed_addresses}
    )
    if facts.stored_spec != spec:
        text = json.dumps(to_json_data(spec), indent=2) + "\n"
        step = replace_file_step(facts.node, _("Save Loki's settings"), SETTINGS_FILE, text, backup_suffix=NO_BACKUP)
        if spec.retention_days < previous.retention_days:
            step = replace(step, risk=Risk.DESTRUCTIVE, undo_text=_("No undo: older logs are deleted"))
        yield step
    files = loki_files(spec)
    if files.digest not in facts.running_config_digests:
        command = shell(_CREATE_STORAGE, program.unit, spec.data_directory)
        is_writable = Command(("runuser", "-u", program.unit, "--", "test", "-w", spec.data_directory))
        yield grafana_packages.setup_step(
            _("Create Loki's user and directory"), facts.node, command
        ).with_postconditions(
            command_succeeds(_("Loki can write to {directory}").format(directory=spec.data_directory), is_writable)
        )
        yield from _service_steps(
            facts, program, files, http_responds(_("Loki is ready"), spec.address, LOKI_PORT, "/ready")
        )
        yield _record_step(facts.node, program, files)
    yield from firewall_steps(facts.node, facts.firewall, port_rules(spec))


def alloy_steps(facts: LokiNodeFacts, spec: LokiSpec) -> Iterator[Step]:
    """Yield the steps that the node's Alloy still needs after the installation."""
    files = alloy_files(facts, spec)
    if facts.runs_promtail or files.digest in facts.running_config_digests:
        return
    is_ready = http_responds(_("Alloy is ready"), "127.0.0.1", _ALLOY_PORT, "/-/ready")
    yield from _service_steps(facts, LogProgram.ALLOY, files, is_ready)
    yield delivery_test_step(facts.node, spec)
    yield _record_step(facts.node, LogProgram.ALLOY, files)


def delivery_test_step(node: str, spec: LokiSpec) -> Step:
    # Only this node's lines count: Loki logs a failed query, with the ID in it, to the journal of its own node.
    selector = f'{{job="journal", node={json.dumps(node, ensure_ascii=False)}}}'
    path = "/loki/api/v1/query_range?limit=1&query=" + quote(f"{selector} |= ")
    query = Command(("timeout", "10", "bash", "-c", _FIND_TEST_LINE, "get", spec.address, str(LOKI_PORT), path))
    description = _("Loki has received the test line of {node}").format(node=node)
    step = Step(_("Write a test line to the journal"), node, shell(_LOG_TEST_LINE), driver="nodes")
    return step.with_postconditions(command_succeeds(description, query, timeout=DELIVERY_TIMEOUT))


def _record_step(node: str, program: LogProgram, files: ServiceFiles) -> Step:
    """Return the step after which a repeated setup skips the program. It must follow all checks."""
    path = f"{program.config_file}.started"
    return replace_file_step(node, _("Mark the setup as complete"), path, f"{files.digest}\n", backup_suffix=NO_BACKUP)


def removal_steps(facts: LokiNodeFacts) -> Iterator[Step]:
    """Yield the steps that remove all that the setup has added to the node."""
    if LogProgram.ALLOY in facts.programs_set_up_by_app:
        yield _remove_program(facts, LogProgram.ALLOY, "/var/lib/nascluster-alloy")
    if facts.stored_spec or LogProgram.LOKI in facts.programs_set_up_by_app:
        spec = facts.stored_spec or LokiSpec(facts.node, address="")
        yield from close_port_steps(facts.node, facts.firewall, LOKI_PORT, spec.allowed_addresses)
        step = _remove_program(facts, LogProgram.LOKI, spec.data_directory)
        yield replace(step, risk=Risk.DESTRUCTIVE, undo_text=_("Cannot be undone"))
    if facts.repository_added_by_app and not facts.has_grafana:
        yield grafana_packages.remove_repository_step(facts.node)


def _remove_program(facts: LokiNodeFacts, program: LogProgram, data_directory: str) -> Step:
    return grafana_packages.remove_step(
        facts.node, program.value, config=program.config_file, data_directory=data_directory
    )


def _service_steps(
    facts: LokiNodeFacts, program: LogProgram, files: ServiceFiles, *postconditions: Postcondition
) -> Iterator[Step]:
    exists = program in facts.programs_set_up_by_app
    name = program.capitalize()
    yield replace_file_step(
        facts.node, _("Configure {name}").format(name=name), program.config_file, files.config, can_undo=not exists
    )
    yield replace_file_step(facts.node, _("Install the service"), program.unit_file, files.unit, can_undo=not exists)
    command = shell(_START, program.unit, program.config_file, timeout=START_TIMEOUT)
    yield grafana_packages.setup_step(_("Start {name}").format(name=name), facts.node, command).with_postconditions(
        unit_is_enabled(program.unit), *postconditions
    )
