"""Exports a plan as a POSIX shell script that runs the same commands with `ssh`."""

import shlex
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from itertools import takewhile

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.masking import mask_secret_patterns
from nasclustergui.core.plan import LIST_MARKER, Consequence, Plan, Risk, Step, required_confirmation
from nasclustergui.core.profile import Profile
from nasclustergui.core.program_path import with_program_on_path
from nasclustergui.core.recipe import with_steps_of_chained_plans

EXIT_REFUSED = 4  # The exit status without confirmation; the same as on the command line.
_MAX_REPEATED_LINES = 20  # A longer script that several commands use is written only once.


def to_script(plan: Plan, profile: Profile) -> str:
    """Return the script, ending in a newline. Encode it with `surrogateescape`, since paths need not be UTF-8.

    Each command is quoted for the remote shell, and then again as a single argument for `ssh`. The script neither
    checks the state before a step nor tracks progress, and says so. If a step starts background work that must finish
    before the next step, the script waits for the user.

    Raises InvalidInput if the plan has secrets, or input for a node's command that the plan does not show.
    """
    plan = with_steps_of_chained_plans(plan)
    for step in plan.steps:
        _check_exportable(step)
    lines = ["#!/bin/sh", *_header_lines(plan), "set -eu"]
    if name := required_confirmation(plan, profile):
        lines += ["", *_confirmation_lines(name)]
    variables = _script_variables(plan)
    for variable, quoted_script in variables.items():
        lines += ["", f"{variable}={quoted_script}"]
    for number, step in enumerate(plan.steps, 1):
        lines += ["", *_step_lines(plan, profile, number, step, variables)]
    return "\n".join(lines) + "\n"


def _script_variables(plan: Plan) -> dict[str, str]:
    """Return the long node scripts that occur more than once, quoted for both shells, by the name of their variable."""
    commands = (command for step in plan.steps if step.node for command in (step.command, step.undo_command) if command)
    uses = Counter(command.masked_argv[2] for command in commands if command.argv[:2] == ("sh", "-c"))
    repeated = (script for script, count in uses.items() if count > 1 and script.count("\n") > _MAX_REPEATED_LINES)
    return {f"script_{number}": shlex.quote(shlex.quote(script)) for number, script in enumerate(repeated, 1)}


def _with_variables(line: str, variables: Mapping[str, str]) -> str:
    """Replace each script within the single-quoted argument of `ssh` by its variable."""
    for variable, quoted_script in variables.items():
        line = line.replace(quoted_script[1:-1], f"'\"${variable}\"'")
    return line


def _check_exportable(step: Step) -> None:
    if step.command.has_secret or not _has_exportable_input(step, step.command):
        text = _("The step “{title}” contains a password or file content and cannot be written to a script.")
        raise InvalidInput(text.format(title=step.title), hint=_("Run the plan from the application instead."))


def _has_exportable_input(step: Step, command: Command) -> bool:
    """Return whether the input of the step's command or undo command, if it has any, can go into a script.

    The input of local commands is not secret, but it may be binary. Other input must be shown in full by the plan.
    """
    stdin = command.stdin
    if b"\0" in stdin or (command.stdin_file and command.stdin_file.node):
        return False
    if not stdin or (not step.node and stdin.isascii()):
        return True
    text = stdin.decode("utf-8", "surrogateescape")
    return step.shows_stdin and mask_secret_patterns(text) == text


def _comment(text: str) -> Iterator[str]:
    """Format the text as comment lines, so that a line break cannot end the comment."""
    for line in text.replace("\r", "\n").split("\n"):
        yield f"# {line}".rstrip()


def risk_label(risk: Risk) -> str:
    labels = {Risk.SAFE: _("safe"), Risk.CAUTION: _("caution"), Risk.DESTRUCTIVE: _("destructive, cannot be undone")}
    return labels[risk]


def consequence_lines(plan: Plan) -> Iterator[str]:
    """Yield the plan's effect, and then its consequences as a plain-text list, the gravest first."""
    if plan.effect:
        yield plan.effect
    yield from _list_lines(plan.main_consequences)


def housekeeping_lines(plan: Plan) -> Iterator[str]:
    if plan.housekeeping:
        yield _("Details:")
        yield from _list_lines(plan.housekeeping)


def _list_lines(consequences: Iterable[Consequence]) -> Iterator[str]:
    for consequence in consequences:
        if consequence.text.startswith(LIST_MARKER):
            yield f"- {consequence.title}:"
            yield from (f"  {line}" for line in consequence.text.splitlines())
        else:
            yield f"- {consequence.title}" + (f": {consequence.text}" if consequence.text else "")


def _header_lines(plan: Plan) -> Iterator[str]:
    yield from _comment(plan.title)
    yield from _comment(_("Cluster: {cluster}. Risk: {risk}.").format(cluster=plan.cluster, risk=risk_label(plan.risk)))
    for line in (*consequence_lines(plan), *housekeeping_lines(plan)):
        yield from _comment(line)
    if plan.undo_text:
        yield from _comment(_("Undo: {undo}").format(undo=plan.undo_text))
    if any(not step.node and step.command.argv[0] != "nasclustergui" for step in plan.steps):
        notice = _("Set the ETCDCTL_… variables for endpoints, certificates and user before you run this script.")
        yield from _comment(notice)
    notice = _("Unlike the application, this script does not check the state of the cluster before each step.")
    yield from _comment(notice)
    if plan.expected_results:
        yield from _comment(_("It does not verify the results either. Check the following yourself:"))
        for description in plan.expected_results:
            yield from _comment(f"- {description}")


def _confirmation_lines(name: str) -> Iterator[str]:
    question = _("Type {name} to continue: ").format(name=name)
    yield f"printf '%s' {shlex.quote(question)} >&2"
    yield "IFS= read -r answer || answer="
    yield f'[ "$answer" = {shlex.quote(name)} ] || {{'
    yield f"    printf '%s\\n' {shlex.quote(_('Not confirmed. Nothing was done.'))} >&2"
    yield f"    exit {EXIT_REFUSED}"
    yield "}"


def _step_lines(plan: Plan, profile: Profile, number: int, step: Step, variables: Mapping[str, str]) -> Iterator[str]:
    headline = _("Step {number} of {count}: {title} ({node})")
    headline = headline.format(number=number, count=len(plan.steps), title=step.title, node=step.location)
    yield from _comment(headline)
    for prompt in step.auto_confirmed_prompts:
        yield from _comment(_("Automatically confirmed: {prompt}").format(prompt=prompt))
    if step.undo_command and (not step.node or _has_exportable_input(step, step.undo_command)):
        undo = _with_variables(command_line(step.undo_command, profile, step.node), variables)
        yield from _comment(_("To undo: {command}").format(command=undo))
    yield f"printf '%s\\n' {shlex.quote(headline)} >&2"
    line = _with_variables(command_line(step.command, profile, step.node), variables)
    yield from _run_lines(line, step.export_success_marker or _expected_txn_output(step))
    if step.background_task:  # The command starts background work.
        yield from _wait_lines(step, last=number == len(plan.steps))


def _expected_txn_output(step: Step) -> str:
    """Return the output to expect from a conditional etcd transaction.

    The exit status is 0 even if the conditions fail.

    An empty failure branch (two blank lines at the end) means that the script must stop in that case.
    """
    conditional = not step.node and step.command.argv[-1:] == ("txn",) and step.command.stdin.endswith(b"\n\n\n")
    return "SUCCESS" if conditional else ""


def _run_lines(line: str, expect: str) -> Iterator[str]:
    redirect = "" if line.startswith(("printf ", "cat ")) else " </dev/null"
    if not expect:
        yield f"{line}{redirect}"
        return
    yield f"output=$({line}{redirect}) || {{"
    yield "    status=$?"
    yield "    printf '%s\\n' \"$output\" >&2"
    yield '    exit "$status"'
    yield "}"
    yield "printf '%s\\n' \"$output\""
    yield "case $output in"
    yield f"    *{shlex.quote(expect)}*) ;;"
    yield f"    *) printf '%s\\n' {shlex.quote(_('The command was rejected. Stopping.'))} >&2; exit 1 ;;"
    yield "esac"


def _wait_lines(step: Step, *, last: bool) -> Iterator[str]:
    if last:
        yield from _comment(_("The command starts an operation that continues in the background."))
        return
    question = _("“{title}” continues in the background. Wait until it has succeeded, then press Enter: ")
    yield f"printf '%s' {shlex.quote(question.format(title=step.title))} >&2"
    yield "IFS= read -r answer"


def command_line(command: Command, profile: Profile, node: str) -> str:
    """Return the line for the local shell: an `ssh` call, or the command itself if it has no node."""
    line = ssh_line(with_program_on_path(command), profile, node) if node else _local_line(command, profile)
    return _with_input(line, command)


def _local_line(command: Command, profile: Profile) -> str:
    """Format a command that runs on this workstation."""
    # Name the cluster, or the script could act on another workstation's default cluster.
    if command.argv[0] == "nasclustergui":
        names_cluster = "--cluster" in takewhile(lambda word: word != "--", command.argv)
        return str(command) if names_cluster else f"{command} --cluster {shlex.quote(profile.name)}"
    return f"ETCDCTL_API=3 {command}"


def _with_input(line: str, command: Command) -> str:
    """Pipe the command's standard input, if it has any, into the line."""
    if command.stdin_file:
        return f"cat {shlex.quote(command.stdin_file.path)} | {line}"
    if not command.stdin:
        return line
    text = command.stdin.decode("utf-8", "surrogateescape")
    return f"printf '%s' {shlex.quote(text)} | {line}"


def ssh_line(command: Command, profile: Profile, node: str) -> str:
    """Return the `ssh` command line that runs the command on the node. Secrets appear as ***."""
    arguments = ["ssh", *ssh_destination(profile, node), "--"]
    return shlex.join(arguments) + " " + shlex.quote(_sudo_prefix(profile, node, command) + str(command))


def ssh_destination(profile: Profile, node: str) -> tuple[str, ...]:
    """Return the `ssh` options and host from the profile. ~/.ssh/config supplies the rest."""
    node_profile = profile.node(node)
    if node_profile is None:
        raise InvalidInput(_("The profile {cluster} has no node “{node}”.").format(cluster=profile.name, node=node))
    ssh = profile.ssh
    arguments: list[str] = []
    if ssh.config is not None:
        arguments += ["-F", ssh.config or "none"]
    if port := node_profile.port or ssh.port:
        arguments += ["-p", str(port)]
    for key in node_profile.identity_files or ssh.identity_files:
        arguments += ["-i", key]
    if ssh.known_hosts:
        arguments += ["-o", f'UserKnownHostsFile="{ssh.known_hosts}"']
    if node_profile.jump:
        arguments += ["-J", node_profile.jump]
    user = node_profile.user or ssh.user
    return (*arguments, f"{user}@{node_profile.host}" if user else node_profile.host)


def _sudo_prefix(profile: Profile, node: str, command: Command) -> str:
    node_profile = profile.node(node)
    user = node_profile.user if node_profile and node_profile.user else profile.ssh.user
    if not command.needs_root or user == "root":
        return ""
    # Without a user in the profile, ssh chooses one, so only the node can tell whether it is root.
    return "sudo -n -- " if user else '$([ "$(id -u)" = 0 ] || echo sudo -n --) '
