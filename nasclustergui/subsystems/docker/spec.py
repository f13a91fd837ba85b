"""Convert a `ServiceSpec` to and from Docker's API, the arguments of `docker service create` and `update`, and user
input.
"""

import re
import shlex
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.docker import flags
from nasclustergui.subsystems.docker.commands import masked_value, wrap_if_secret, wrap_secret_arguments
from nasclustergui.subsystems.docker.flags import (
    FORM_FLAGS,
    NO_HEALTHCHECK,
    SERVICE_FLAGS,
    extract_settings,
    get_by_dotted_path,
    short_syntax,
    split_assignment,
    split_options,
)
from nasclustergui.subsystems.docker.model import STACK_LABEL, ServiceSpec

# an option pasted from a command line
_PASTED_PATTERN = re.compile(r"(?:-\w|--(?:publish|env|mount|volume|label))[ =]\s*(.+?)\s*\\?")
# for these flags, an entry with the same key must be removed first
_REMOVE_BEFORE_ADD = ("publish", "network", "secret", "config", "placement-pref")


class SettingChange(NamedTuple):
    """A changed setting, formatted for display with secrets masked."""

    setting: str
    old: str
    new: str


# ---- Docker's command line


def create_arguments(spec: ServiceSpec) -> tuple[str, ...]:
    """Return the arguments for `docker service create`. Those that contain secrets are wrapped in `Secret`."""
    arguments = (
        word
        for flag, value in spec.settings
        if flag not in ("image", "args")
        for word in _flag_arguments(flag, (value,))
    )
    return (*arguments, spec.image, *wrap_secret_arguments(shlex.split(spec.value("args"))))


def _flag_arguments(flag: str, values: Iterable[str]) -> Iterator[str]:
    for value in values:
        if (flag, value) == ("health-cmd", NO_HEALTHCHECK):
            yield "--no-healthcheck"
        elif value in ("true", "false"):  # a boolean flag takes no separate argument
            yield f"--{flag}={value}"
        else:
            yield f"--{flag}"
            yield wrap_if_secret(value, flag)


def update_arguments(old: ServiceSpec, new: ServiceSpec) -> tuple[str, ...]:
    """Return the arguments for `docker service update`, without the service name; empty if nothing changes.

    Raise InvalidInput if Docker cannot make the change to an existing service.
    """
    arguments: list[str] = []
    # "--no-healthcheck" excludes all other health flags
    has_no_healthcheck = new.value("health-cmd") == NO_HEALTHCHECK
    immutable = ("name", "mode", "replicas", "max-concurrent") if new.is_job else ("name", "mode")
    for flag in {**old.by_flag, **new.by_flag}:
        before = old[flag]
        after = new[flag]
        removal_key = SERVICE_FLAGS[flag].removal_key if flag in SERVICE_FLAGS else None
        if (
            before == after
            or flag == "log-opt"
            or (has_no_healthcheck and flag.startswith("health-") and flag != "health-cmd")
        ):
            continue
        if flag in immutable or (flag == "log-driver" and not after):
            text = _("Docker cannot change “{setting}” on an existing service.").format(
                setting=_(SERVICE_FLAGS[flag].title)
            )
            raise InvalidInput(text, field=flag, hint=_("Remove the service and create it again."))
        if removal_key == flags.REMOVE_BY_RESET:
            arguments += _flag_arguments(flag, (flags.REMOVE_BY_RESET, *after))
        elif removal_key is not None:
            arguments += _list_arguments(flag, before, after)
        elif flag != "log-driver":
            arguments += _flag_arguments(flag, after or ("",))
    # setting the driver replaces all of its options
    if old["log-driver"] != new["log-driver"] or old["log-opt"] != new["log-opt"]:
        arguments += [*_flag_arguments("log-driver", new["log-driver"]), *_flag_arguments("log-opt", new["log-opt"])]
    return tuple(arguments)


def _list_arguments(flag: str, before: tuple[str, ...], after: tuple[str, ...]) -> Iterator[str]:
    """Yield the `--…-rm` and `--…-add` arguments for a repeatable flag."""
    unchanged = {*before} & {*after}
    removed = [value for value in before if value not in unchanged or flag == "placement-pref"]  # their order matters
    keys = {_removal_key(flag, value) for value in removed}
    remaining_keys = {_removal_key(flag, value) for value in after}
    must_remove_first = flag in _REMOVE_BEFORE_ADD
    for key in sorted(keys if must_remove_first else keys - remaining_keys):
        yield from (f"--{flag}-rm", key)
    added = [
        value for value in after if value not in unchanged or (must_remove_first and _removal_key(flag, value) in keys)
    ]
    if flag == "publish" and (in_both := [value for value in added if value in unchanged]):
        text = _("Docker cannot remove just one of several published ports that have the same target as {port}.")
        hint = _("Remove all of them first, then publish the remaining ones again.")
        raise InvalidInput(text.format(port=in_both[0]), field=flag, hint=hint)
    yield from _flag_arguments(f"{flag}-add", added)


def _removal_key(flag: str, value: str) -> str:
    """Return the key that identifies the value for `--…-rm`."""
    key = SERVICE_FLAGS[flag].removal_key
    if key is None or key == flags.REMOVE_BY_WHOLE_VALUE:
        return value
    if key == flags.REMOVE_BY_NAME:
        return value.partition("=")[0]
    if key == flags.REMOVE_BY_TARGET_PORT:
        return ",".join(item for item in value.split(",") if "published=" not in item).rpartition(":")[2]
    fields, _others = split_options(value, known_keys=[key], default_key=key)
    return fields[key]


def differences(old: ServiceSpec, new: ServiceSpec) -> tuple[SettingChange, ...]:
    """Return the differences, one per setting."""
    by_title: dict[str, tuple[list[str], list[str]]] = {}
    for flag in (flag for flag in SERVICE_FLAGS if flag in old.by_flag or flag in new.by_flag):
        title = _(SERVICE_FLAGS[flag].title)
        subtitle = _(SERVICE_FLAGS[flag].subtitle)
        # a new service has no previous defaults
        old_values = old[flag] if old.image else old.by_flag.get(flag, ())
        new_values = new[flag]
        common = {*old_values} & {*new_values}
        only_reordered = {*old_values} == {*new_values} and old_values != new_values
        if not only_reordered:
            old_values = tuple(value for value in old_values if value not in common)
            new_values = tuple(value for value in new_values if value not in common)
        for lines, values in zip(by_title.setdefault(title, ([], [])), (old_values, new_values), strict=True):
            lines += [
                f"{subtitle} {masked_value(short_syntax(value), flag)}".strip()
                for value in values
                if not value.startswith(f"{STACK_LABEL}=")
            ]
    return tuple(
        SettingChange(title, ", ".join(old_values), ", ".join(new_values))
        for title, (old_values, new_values) in by_title.items()
        if old_values or new_values
    )


# ---- Docker's API


def spec_from_api(raw: Mapping[str, Any], networks: Mapping[str, str]) -> ServiceSpec:
    """Parse a service Spec from the API. `networks` maps IDs to names."""
    settings = extract_settings(raw, "service")
    task = raw.get("TaskTemplate") or {}
    (mode, mode_options), *_others = (raw.get("Mode") or {"Replicated": {}}).items()
    attached = task.get("Networks") or raw.get("Networks") or ()
    replicas = mode_options.get("TotalCompletions", mode_options.get("Replicas", 1))
    max_concurrent = mode_options.get("MaxConcurrent", replicas)
    settings |= {
        "mode": [mode.replace("Job", "-job").lower()],
        "replicas": [str(replicas)],
        "max-concurrent": [str(max_concurrent)] if max_concurrent != replicas else [],
        "network": [
            flags.format_network(
                networks.get(attachment["Target"], attachment["Target"]),
                attachment.get("Aliases"),
                attachment.get("DriverOpts"),
            )
            for attachment in attached
        ],
    }
    return ServiceSpec.from_settings(
        settings, (get_by_dotted_path(task, "ContainerSpec.Image") or "").partition("@")[2]
    )


# ---- User input: keyed by the flags of `docker service create`, with values in the same syntax


def form_values(spec: ServiceSpec) -> dict[str, str | tuple[str, ...]]:
    """Return the settings as they would be typed; "" for unset ones. Secrets in the environment are masked.

    "option" collects the flags that have no field in the form, each as FLAG=VALUE.
    """
    values: dict[str, str | tuple[str, ...]] = {}
    for name, flag in FORM_FLAGS.items():
        text = spec.value(name)
        if flag.is_repeatable:
            values[name] = spec[name]
        elif text == flag.default and text.startswith("0"):  # a default of zero means "not set"
            values[name] = ""
        else:
            values[name] = text
    values["env"] = tuple(masked_value(entry).replace("\n", "␤") for entry in spec["env"])
    values["mount"] = tuple(map(short_syntax, spec["mount"]))
    return values | {"option": tuple(f"{flag}={value}" for flag, value in spec.settings if flag not in FORM_FLAGS)}


def masked_form_values(spec: ServiceSpec) -> dict[str, str | tuple[str, ...]]:
    """Like `form_values`, but for printing: secrets are masked in all settings."""
    masked: dict[str, str | tuple[str, ...]] = {}
    for flag, value in form_values(spec).items():
        masked[flag] = masked_value(value, flag) if isinstance(value, str) else tuple(map(masked_value, value))
    options = [(flag, value) for flag, value in spec.settings if flag not in FORM_FLAGS]
    return masked | {"option": tuple(f"{flag}={masked_value(value)}" for flag, value in options)}


def spec_from_input(fields: Mapping[str, str | Sequence[str]], base: ServiceSpec | None = None) -> ServiceSpec:
    """Apply user input to `base`, or to a new service. "" resets a setting.

    Raise InvalidInput with the offending `field`.
    """
    base = base or ServiceSpec()
    displayed = form_values(base)
    settings: dict[str, Sequence[str]] = dict(base.by_flag)
    for flag, typed in fields.items():
        unchanged = (
            zip(map(str.strip, displayed[flag]), base[flag], strict=False) if FORM_FLAGS[flag].is_repeatable else ()
        )
        settings[flag] = parse_setting(flag, typed, dict(unchanged))
    if "option" in settings:
        options = [split_assignment(option) for option in settings.pop("option")]
        settings = {flag: values for flag, values in settings.items() if flag in FORM_FLAGS}
        settings |= {flag: [value for name, value in options if name == flag] for flag, _value in options}
    spec = ServiceSpec.from_settings(settings, base.digest)
    if missing := next((flag for flag in ("name", "image") if not spec.value(flag)), ""):
        raise InvalidInput(_("A service needs a name and an image."), field=missing)
    return spec if spec.image == base.image else replace(spec, digest="")


def parse_setting(flag: str, typed: str | Sequence[str], unchanged: Mapping[str, str] = {}) -> list[str]:
    """Parse the input for one setting.

    `unchanged` maps the displayed lines, which may be masked or shortened, to their full values.
    """
    lines = [typed] if isinstance(typed, str) else typed
    values: list[str] = []
    definition = SERVICE_FLAGS[flag]
    for n, line in enumerate(map(str.strip, lines), 1):
        if line:
            values += [unchanged[line]] if line in unchanged else _parse_line(flag, line, n if len(lines) > 1 else 0)
    if definition.removal_key == flags.REMOVE_BY_NAME and flag != "option":  # the last value for a name wins
        return [*{text.partition("=")[0]: text for text in values}.values()]
    return values if definition.is_repeatable else values[-1:]


def parse_labels(typed: Sequence[str]) -> dict[str, str]:
    return dict(split_assignment(label) for label in parse_setting("label", typed))


def _parse_line(flag: str, text: str, line: int) -> Sequence[str]:
    """Parse one line of input. `line` is its number, or 0 if it is the only one."""
    reason: object = _("use the form “{example}”.").format(example=FORM_FLAGS[flag].example)
    try:
        if flag == "env" and "***" in text:
            raise InvalidInput(_("*** stands for a masked secret. To change this line, enter the secret again."))
        pasted = _PASTED_PATTERN.fullmatch(text) if FORM_FLAGS[flag].is_repeatable else None
        return [*FORM_FLAGS[flag].parse(" ".join(shlex.split(pasted[1])) if pasted else text)]
    except (ValueError, KeyError, InvalidInput) as error:
        reason = error if isinstance(error, InvalidInput) else reason
        if flag == "env":  # the text may be a secret
            raise InvalidInput(_("Line {n}: {text}").format(n=line or 1, text=reason), field=flag) from None
        template = _("Line {line}, “{text}”: {reason}") if line else _("“{text}”: {reason}")
        raise InvalidInput(template.format(line=line, text=text, reason=reason), field=flag) from None
