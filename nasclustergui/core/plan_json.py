"""Converts plans to and from JSON, so that they can be stored, shown again and resumed after a crash."""

import hashlib
import json
import math
from collections.abc import Mapping
from dataclasses import asdict
from typing import Any

from nasclustergui.core.command import Command
from nasclustergui.core.daemon_stop import DaemonStop
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.masking import mask_secret_patterns
from nasclustergui.core.plan import AccessEffect, Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.stored import field_name
from nasclustergui.core.undo import undo_plan

FORMAT = 1
# The JSON keys of the string fields. A key differs from the attribute's name if `@stored_as` says so ("confirm").
_PLAN_STRING_KEYS = ("title", "cluster", "undo", "confirm", "cancel_effect", "icon", "by")
_STEP_STRING_KEYS = ("title", "node", "driver", "undo_text", "check", "follow", "expect")


def plan_id(plan: Plan) -> str:
    """Return the plan's ID in the audit log: twelve hexadecimal digits that are equal for equal plans."""
    data = plan_data(plan)
    del data["touches"]  # Earlier releases lack this field, and their stored plans must keep their IDs.
    text = json.dumps(data, ensure_ascii=True, sort_keys=True)
    return hashlib.sha256(text.encode()).hexdigest()[:12]


def plan_data(plan: Plan) -> dict[str, Any]:
    return {
        "format": FORMAT,
        "complete": all(map(_is_complete, plan.steps)),
        **_stored_attributes(plan, _PLAN_STRING_KEYS),
        "steps": [_step_data(step) for step in plan.steps],
        **({"effect": plan.effect} if plan.effect else {}),
        "meaning": [_consequence_data(consequence) for consequence in plan.consequences],
        **({"undo_gains": list(map(_consequence_data, plan.undo_gains))} if plan.undo_gains else {}),
        "touches": list(plan.locked_resources),
        "lane": plan.first_locked_resource,  # For earlier releases.
        **_stored_attributes(plan, ("seconds", "created", "rollback", "guarded")),
    }


def _consequence_data(consequence: Consequence) -> dict[str, str]:
    data = {"severity": consequence.severity.name.lower(), "title": consequence.title, "text": consequence.text}
    if consequence.access_effect:
        data["access"] = consequence.access_effect.value
    return data


def _is_complete(step: Step) -> bool:
    """Return whether the step can be stored without omitting or masking anything."""
    conditions = (*step.postconditions, *step.undo_postconditions)
    commands = (step.command, step.undo_command, *(condition.command for condition in conditions))
    if any(command.stdin or command.stdin_file or command.has_secret for command in commands if command is not None):
        return False
    return all(_mask_values(args) == args for args in (step.driver_args, *(condition.args for condition in conditions)))


def _stored_attributes(source: Plan | Step | Command, names: tuple[str, ...]) -> dict[str, Any]:
    """Return the attributes with the given stored names."""
    return {name: getattr(source, field_name(type(source), name)) for name in names}


def undo_plan_json(plan: Plan) -> str:
    """Return the undo plan as compact JSON, or "" if there is none or it cannot be stored completely."""
    undo = undo_plan(plan)
    data = plan_data(undo) if undo is not None else {"complete": False}
    return json.dumps(data, ensure_ascii=True, separators=(",", ":")) if data["complete"] else ""


def _step_data(step: Step) -> dict[str, Any]:
    return {
        **_stored_attributes(step, _STEP_STRING_KEYS),
        "command": _command_data(step.command),
        "risk": step.risk.value,
        "undo": _command_data(step.undo_command) if step.undo_command else None,
        "prompts": list(step.auto_confirmed_prompts),
        "args": _mask_values(step.driver_args),
        **({"closing": True} if step.is_cleanup else {}),
        **({"parallel_group": step.parallel_group} if step.parallel_group else {}),
        **({"shares_earlier_undo": True} if step.shares_earlier_undo else {}),
        **({"undo_title": step.undo_title} if step.undo_title else {}),
        **({"daemon_stop": asdict(step.daemon_stop)} if step.daemon_stop else {}),
        **_verification_data(step),
    }


def _verification_data(step: Step) -> dict[str, Any]:
    """Return the step's postconditions as data.

    Empty fields are omitted, so that a plan stored by an earlier release keeps its ID.
    """
    data = {
        "postconditions": [_postcondition_data(condition) for condition in step.postconditions],
        "undo_postconditions": [_postcondition_data(condition) for condition in step.undo_postconditions],
        "unverified": step.unverified_reason,
    }
    return {name: value for name, value in data.items() if value}


def _postcondition_data(condition: Postcondition) -> dict[str, Any]:
    return {
        "description": condition.description,
        "verifier": condition.verifier,
        "args": _mask_values(condition.args),
        "timeout": condition.timeout,
        "driver": condition.driver,
        "command": _command_data(condition.command) if condition.command else None,
    }


def _mask_values(args: Mapping[str, str]) -> dict[str, str]:
    return {name: mask_secret_patterns(value) for name, value in args.items()}


def _command_data(command: Command) -> dict[str, Any]:
    return {"argv": list(command.masked_argv), **_stored_attributes(command, ("timeout", "root", "lock"))}


def from_json(text: str) -> Plan:
    """Parse the JSON form of `plan_data`. Raises InvalidInput for anything else."""
    try:
        data = json.loads(text)
        if _as_dict(data)["format"] != FORMAT:
            raise ValueError("format")
        complete = _typed_value(data, "complete", bool)
        plan = parse_plan(data)
    except (KeyError, TypeError, ValueError, OverflowError, RecursionError) as error:
        raise InvalidInput(_("This is not a valid NAS Cluster GUI plan."), details=repr(error)) from error
    if not complete:
        message = _("This plan contained a password or file content, which is never stored.")
        raise InvalidInput(message, hint=_("Create the plan again."))
    return plan


def parse_plan(data: Mapping[str, Any]) -> Plan:
    """Parse `plan_data`, even if it is not complete enough to run. Raises KeyError, TypeError or ValueError."""
    texts = {field_name(Plan, key): _typed_value(data, key, str) for key in _PLAN_STRING_KEYS}
    steps = tuple(_parse_step(_as_dict(step)) for step in _typed_value(data, "steps", list))
    if not steps:
        raise ValueError("steps")
    undo_gains = _typed_value(data, "undo_gains", list) if "undo_gains" in data else []
    return Plan(
        **texts,
        steps=steps,
        locked_resources=_parse_locked_resources(data),
        consequences=tuple(
            _parse_consequence(_as_dict(consequence)) for consequence in _typed_value(data, "meaning", list)
        ),
        estimated_seconds=_parse_seconds(data["seconds"]),
        created_at=_parse_number(data["created"]),
        rollback_on_failure=_typed_value(data, "rollback", bool),
        # Missing in plans that predate the cluster lock.
        takes_cluster_lock=_typed_value(data, "guarded", bool) if "guarded" in data else True,
        undo_gains=tuple(_parse_consequence(_as_dict(gain)) for gain in undo_gains),
        effect=_typed_value(data, "effect", str) if "effect" in data else "",
    )


def _parse_locked_resources(data: Mapping[str, Any]) -> tuple[str, ...]:
    """Return the plan's resource paths. Earlier releases stored a single one, as "lane"."""
    lane = _typed_value(data, "lane", str)
    if "touches" in data:
        return _parse_strings(data["touches"])
    return (lane,) if lane else ()


def _parse_consequence(data: Mapping[str, Any]) -> Consequence:
    return Consequence(
        Severity[_typed_value(data, "severity", str).upper()],
        _typed_value(data, "title", str),
        _typed_value(data, "text", str),
        access_effect=AccessEffect(data["access"]) if "access" in data else None,
    )


def _parse_step(data: Mapping[str, Any]) -> Step:
    texts = {field_name(Step, key): _typed_value(data, key, str) for key in _STEP_STRING_KEYS}
    return Step(
        **texts,
        command=_parse_command(_as_dict(data["command"])),
        risk=Risk(data["risk"]),
        undo_command=None if data["undo"] is None else _parse_command(_as_dict(data["undo"])),
        auto_confirmed_prompts=_parse_strings(data["prompts"]),
        driver_args=_parse_args(data["args"]),
        is_cleanup="closing" in data,
        shares_earlier_undo="shares_earlier_undo" in data,
        postconditions=_parse_postconditions(data, "postconditions"),
        undo_postconditions=_parse_postconditions(data, "undo_postconditions"),
        unverified_reason=_typed_value(data, "unverified", str) if "unverified" in data else "",
        parallel_group=_typed_value(data, "parallel_group", str) if "parallel_group" in data else "",
        undo_title=_typed_value(data, "undo_title", str) if "undo_title" in data else "",
        daemon_stop=_parse_daemon_stop(_as_dict(data["daemon_stop"])) if "daemon_stop" in data else None,
    )


def _parse_daemon_stop(data: Mapping[str, Any]) -> DaemonStop:
    return DaemonStop(
        unit=_typed_value(data, "unit", str),
        restarts=_typed_value(data, "restarts", bool),
        promises_takeover=_typed_value(data, "promises_takeover", bool),
        port=_typed_value(data, "port", int),
    )


def _parse_postconditions(data: Mapping[str, Any], key: str) -> tuple[Postcondition, ...]:
    entries = _typed_value(data, key, list) if key in data else []
    return tuple(_parse_postcondition(_as_dict(entry)) for entry in entries)


def _parse_postcondition(data: Mapping[str, Any]) -> Postcondition:
    return Postcondition(
        description=_typed_value(data, "description", str),
        verifier=_typed_value(data, "verifier", str),
        args=_parse_args(data["args"]),
        timeout=_parse_number(data["timeout"]),
        driver=_typed_value(data, "driver", str),
        command=None if data["command"] is None else _parse_command(_as_dict(data["command"])),
    )


def _parse_args(value: Any) -> dict[str, str]:
    return {key: _typed_value(value, key, str) for key in _as_dict(value)}


def _parse_command(data: Mapping[str, Any]) -> Command:
    argv = _parse_strings(data["argv"])
    if not argv or not argv[0]:
        raise ValueError("argv")
    return Command(
        argv,
        timeout=_parse_seconds(data["timeout"]),
        needs_root=_typed_value(data, "root", bool),
        lock_name=_typed_value(data, "lock", str),
    )


def _parse_strings(value: Any) -> tuple[str, ...]:
    if not isinstance(value, list) or not all(isinstance(word, str) for word in value):
        raise TypeError("words")
    return tuple(value)


def _typed_value(data: Mapping[str, Any], key: str, kind: type) -> Any:
    value = data[key]
    if not isinstance(value, kind):
        raise TypeError(key)
    return value


def _as_dict(value: Any) -> dict[str, Any]:
    if not isinstance(value, dict):
        raise TypeError("object")
    return value


def _parse_number(value: Any) -> float:
    if isinstance(value, bool) or not isinstance(value, int | float) or not math.isfinite(value):
        raise TypeError("number")
    return float(value)


def _parse_seconds(value: Any) -> float | None:
    if value is None:
        return None
    seconds = _parse_number(value)
    if seconds < 0:
        raise ValueError("seconds")
    return seconds
