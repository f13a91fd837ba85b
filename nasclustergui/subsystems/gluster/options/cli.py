"""The commands `gluster volume get`, `set`, `reset` and `options`."""

from argparse import Namespace
from collections.abc import Mapping
from typing import NamedTuple

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import pick_by_json_names, print_result, print_table
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, pgettext
from nasclustergui.core.plan import Plan
from nasclustergui.core.units import DASH
from nasclustergui.session.affected_services import with_affected_shares
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.cli.pool import read_pool_without_status, require_volume, run_query
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.options.model import OP_VERSION_OPTION, POOL_SCOPE, OptionSet, VolumeOption
from nasclustergui.subsystems.gluster.options.plans import plan_op_version, plan_options, plan_reset_all
from nasclustergui.subsystems.gluster.options.read import read_option_groups, read_options

GROUP = "group"


class _Scope(NamedTuple):
    state: GlusterState
    volume: Volume | None
    options: OptionSet


def get(session: Session, options: Namespace) -> Exit:
    """Run `get NAME [OPTION|all]`, which prints effective values."""
    scope = _read_scope(session, options.name)
    all_options = sorted(scope.options, key=lambda option: option.name)
    selected = all_options if options.option == "all" else [_find_option(scope.options, options.option)]
    data = {option.name: option.value for option in selected}
    return print_result(
        options, data, [(_("Option"), _("Value")), *((name, value or DASH) for name, value in data.items())]
    )


def listing(session: Session, options: Namespace) -> Exit:
    """Run `options NAME [--search TEXT] [--changed]`, which prints value, default and help."""
    scope = _read_scope(session, options.name)
    shown = (option for option in scope.options if option.is_set or not options.changed)
    selected = sorted((option for option in shown if option.matches(options.search)), key=lambda option: option.name)
    if options.json:
        print_json(
            [
                pick_by_json_names(option, "name value default") | {"set": option.is_set, "help": option.description}
                for option in selected
            ]
        )
        return Exit.OK
    rows = [
        (option.name, option.value or DASH, option.default or DASH, _("set") if option.is_set else "")
        for option in selected
    ]
    print_table([(_("Option"), _("Value"), _("Default"), pgettext("option", "Set")), *rows])
    if len(selected) == 1 and selected[0].description:
        print_line(selected[0].description)
    return Exit.OK


def set_options(session: Session, options: Namespace) -> Exit:
    """Run `set NAME OPTION VALUE …` or `set NAME group GROUP`."""
    scope = _read_scope(session, options.name)
    title, desired = _parse_assignments(session, scope, options.words)
    if OP_VERSION_OPTION in desired and scope.volume is None:
        if len(desired) > 1:
            raise InvalidInput(
                _("Raise the op-version in a separate command, because it cannot be undone."), field="words"
            )
        plan = plan_op_version(desired[OP_VERSION_OPTION], scope.options, scope.state, session.profile.name)
    else:
        plan = plan_options(
            scope.volume, desired, options=scope.options, state=scope.state, cluster=session.profile.name, title=title
        )
    return _run_options_plan(session, plan, options)


def reset(session: Session, options: Namespace) -> Exit:
    """Run `reset NAME [OPTION … | all]`."""
    scope = _read_scope(session, options.name)
    if options.words and options.words != ["all"]:
        names: Mapping[str, str | None] = {_resettable_name(scope, name): None for name in options.words}
        plan = plan_options(scope.volume, names, scope.options, scope.state, session.profile.name)
    elif scope.volume is None:
        raise InvalidInput(_("Specify which pool options to reset."), field="words")
    else:
        plan = plan_reset_all(scope.volume, scope.options, scope.state, session.profile.name)
    return _run_options_plan(session, plan, options)


def _run_options_plan(session: Session, plan: Plan, options: Namespace) -> Exit:
    return run_plan_command(session, with_affected_shares(session, plan) if plan.access_changes else plan, options)


def _read_scope(session: Session, name: str) -> _Scope:
    state = read_pool_without_status(session)
    volume = None if name == POOL_SCOPE else require_volume(state, name)
    return _Scope(state, volume, run_query(session, read_options, name, volume.options if volume else {}))


def _parse_assignments(session: Session, scope: _Scope, words: list[str]) -> tuple[str, dict[str, str]]:
    """Return the plan title ("" for the default title) and the values to set."""
    if words[0] == GROUP and len(words) == 2:
        groups = run_query(session, read_option_groups)
        group = next((group for group in groups if group.id == words[1]), None)
        if group is None:
            names = ", ".join(group.id for group in groups)
            text = _("Unknown option group “{name}”.").format(name=words[1])
            raise InvalidInput(text, field="words", hint=_("Available: {names}.").format(names=names))
        title = (
            _("Apply option group {group} to the pool")
            if scope.volume is None
            else _("Apply option group {group} to {volume}")
        )
        title = title.format(group=group.id, volume=scope.options.scope)
        return title, dict(group.values)
    if len(words) % 2:
        text = _("Each option needs a value: OPTION VALUE [OPTION VALUE …].")
        raise InvalidInput(text, field="words", hint=_("Or: group NAME"))
    return "", {_full_name(scope.options, name): value for name, value in zip(words[::2], words[1::2], strict=True)}


def _full_name(options: OptionSet, name: str) -> str:
    """Expand a short option name.

    Raises InvalidInput if it is ambiguous; unknown names are left for gluster to reject.
    """
    candidates = options.full_names(name)
    if len(candidates) > 1:
        hint = _("Use one of: {names}.").format(names=", ".join(candidates))
        raise InvalidInput(_("“{name}” matches several options.").format(name=name), field="words", hint=hint)
    return candidates[0] if candidates else name


def _resettable_name(scope: _Scope, name: str) -> str:
    """Return the full name of an option to reset. Raises InvalidInput for a likely typo: neither set nor listed."""
    full = _full_name(scope.options, name)
    if scope.volume is None or full not in scope.volume.options:
        _find_option(scope.options, full)
    return full


def _find_option(options: OptionSet, name: str) -> VolumeOption:
    option = options.get(_full_name(options, name))
    if option is None:
        text = _("Gluster lists no option “{name}” for {scope}.")
        if options.scope == POOL_SCOPE:
            text = _("Gluster lists no option “{name}” for the pool.")
        text = text.format(name=name, scope=options.scope)
        hint = _("To search, run: nasclustergui gluster volume options NAME --search TEXT")
        raise InvalidInput(text, field="option", hint=hint)
    return option
