"""Handlers for `docker stack …`."""

import os
from argparse import Namespace
from collections.abc import Mapping, Sequence

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_result
from nasclustergui.console.terminal import print_stderr
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NasError, NotFound
from nasclustergui.core.i18n import _
from nasclustergui.local.files import read_file, read_standard_input
from nasclustergui.session.session import Session
from nasclustergui.subsystems.docker.cli.run import read_state
from nasclustergui.subsystems.docker.compose.changes import compare_stack, incomparable_secrets
from nasclustergui.subsystems.docker.compose.limits import MAX_FILE_BYTES
from nasclustergui.subsystems.docker.compose.plans import plan_deploy, plan_stack_remove, plan_stack_rollback
from nasclustergui.subsystems.docker.compose.read import ComposeStack, read_compose
from nasclustergui.subsystems.docker.compose.source import (
    RelativeFileReader,
    absolute_path,
    load_stack_source,
    read_overrides,
    save_stack_source,
)
from nasclustergui.subsystems.docker.compose.versions import oldest_manager_version
from nasclustergui.subsystems.docker.flags import split_assignment
from nasclustergui.subsystems.docker.model import DockerState


def rollback(session: Session, options: Namespace) -> Exit:
    plan = plan_stack_rollback(read_state(session), options.stack, session.profile.name)
    return run_plan_command(session, plan, options)


def remove(session: Session, options: Namespace) -> Exit:
    plan = plan_stack_remove(read_state(session), options.stack, session.profile.name)
    return run_plan_command(session, plan, options)


def deploy(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    stack = _read_stack(state, options.stack, [options.file, *options.overrides], _given_variables(options))
    return _deploy(session, state, stack, options)


def redeploy(session: Session, options: Namespace) -> Exit:
    """Deploy again from the files and variables that were saved on this workstation at the last deployment.

    `--var` takes precedence over a saved value, which takes precedence over the environment.
    """
    source = load_stack_source(session.profile.name, options.stack)
    hint = _("Deploy the stack from its file once.")
    if source is None:
        text = _("This workstation has no record of the Compose files of stack “{name}”.")
        raise NotFound(text.format(name=options.stack), field="stack", hint=hint)
    if source.edited or not source.files[0]:
        text = _("Stack “{name}” was last deployed from text that is not saved in a file.")
        raise InvalidInput(text.format(name=options.stack), field="stack", hint=hint)

    variables = dict(source.variables) | _given_variables(options)
    if missing := [name for name in source.secret_variables if name not in variables and name not in os.environ]:
        text = _("The values of secret variables are not saved: {names}.").format(names=", ".join(missing))
        raise InvalidInput(text, field="variables", hint=_("Set them in the environment or with --var."))
    print_stderr(_("Deploying from {files}").format(files=", ".join(source.files)))
    state = read_state(session)
    return _deploy(session, state, _read_stack(state, options.stack, source.files, variables), options)


def _deploy(session: Session, state: DockerState, stack: ComposeStack, options: Namespace) -> Exit:
    if options.yes and options.json:  # Otherwise, they are printed as warnings of the plan.
        for remark in stack.warnings:
            print_stderr(str(remark))
    try:
        plan = plan_deploy(state, stack, session.profile.name, prune=options.prune, pull=options.pull)
    except AlreadyInEffect:
        _save_source(session, stack, options)
        raise
    status = run_plan_command(session, plan, options)
    if status.is_applied or status in (Exit.FAILED, Exit.NOT_IN_EFFECT):
        _save_source(session, stack, options)
    return status


def _save_source(session: Session, stack: ComposeStack, options: Namespace) -> None:
    if options.dry_run or options.script or session.profile.playback_mode_message:
        return
    try:
        save_stack_source(session.profile.name, stack.name, stack.source)
    except NasError as error:
        print_stderr(str(error))


def diff(session: Session, options: Namespace) -> Exit:
    """Show what a deployment would change. Return FAILED if there are differences."""
    state = read_state(session)
    stack = _read_stack(state, options.stack, [options.file, *options.overrides], _given_variables(options))
    for remark in (*stack.deploy_errors, *stack.warnings):
        print_stderr(str(remark))
    empty_text = _("There are no differences.")
    if secrets := incomparable_secrets(state, stack):
        text = _("Whether these secrets match their files can only be checked by deploying: {names}.")
        print_stderr(text.format(names=", ".join(secrets)))
        empty_text = _("Everything else is unchanged.")

    changes = [change for change in compare_stack(state, stack) if change.kind != "same"]
    data = [
        {
            **change._asdict(),
            "differences": [
                {"setting": difference.setting, "was": difference.old, "now": difference.new}
                for difference in change.differences
            ],
        }
        for change in changes
    ]
    rows = [
        (change.service, change.kind, *difference)
        for change in changes
        for difference in change.differences or [("", "", "")]
    ]
    print_result(options, data, [(_("Service"), "", _("Setting"), _("Deployed"), _("In the file")), *rows], empty_text)
    return Exit.FAILED if changes else Exit.OK


def _given_variables(options: Namespace) -> dict[str, str]:
    return dict(split_assignment(text) for text in options.variables)


def _read_stack(state: DockerState, name: str, files: Sequence[str], variables: Mapping[str, str]) -> ComposeStack:
    """Read the Compose files, using the environment's variables as Docker does."""
    first, *overrides = files
    content = read_standard_input(MAX_FILE_BYTES) if first == "-" else read_file(first, MAX_FILE_BYTES)
    is_piped = first == "-" or not os.path.isfile(os.path.expanduser(first)) or first == "/dev/stdin"
    path = "" if is_piped else absolute_path(first)
    return read_compose(
        raw=content,
        stack=name,
        variables={**os.environ, **variables},
        read_file=RelativeFileReader(os.path.dirname(path) or os.curdir),
        source=path,
        overrides=read_overrides(overrides),
        docker_version=oldest_manager_version(state),
    )
