"""The settings of a service, named after the flags of `docker service create` and defined in
resources/docker/flags.json.

Every value is normalized to one spelling, whether it comes from the user, the API or a Compose file, so that equivalent
values compare equal.
"""

import csv
import json
import re
import shlex
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import lru_cache
from typing import Any, NamedTuple

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.resources import resource_text
from nasclustergui.core.units import parse_size

BILLION = 10**9  # the API uses nanoseconds and billionths of a CPU
NO_HEALTHCHECK = "none"  # as a health check: disables even the image's own
FlagValues = str | Iterable[str]  # one normalized value, or several
# [PUBLISHED[-LAST]:]TARGET[-LAST][/PROTOCOL]
_PORT = r"(?:(\d{1,5})(?:-(\d{1,5}))?:)?(\d{1,5})(?:-(\d{1,5}))?(?:/(tcp|udp|sctp))?"
_DURATION_PATTERN = re.compile(r"(\d+\.?\d*)(ms|[hms])", re.ASCII)
_DEFAULT_MONITOR_SECONDS = 5.0  # Docker uses this for a monitor period of 0
_UNIT_SECONDS = {"h": 3600.0, "m": 60.0, "s": 1.0, "ms": 0.001}
_SHORT_MOUNT = re.compile(
    r"type=[bv]\w+,source=([^:=,]+),target=([^:=,]+)(?:,(readonly))?(?:,volume-label=com.docker[^,]+)?"
)
_NAMED_REFERENCE = re.compile(r"^(?:name|source)=([^,]+),(?:alias|target)=")
_KEY_ALIASES = {"src": "source", "dst": "target", "destination": "target", "ro": "readonly"}
_MOUNT_OPTIONS = {  # mount option → its path in the API
    "bind-propagation": "BindOptions.Propagation",
    "bind-nonrecursive": "BindOptions.NonRecursive",
    "volume-nocopy": "VolumeOptions.NoCopy",
    "volume-subpath": "VolumeOptions.Subpath",
    "volume-driver": "VolumeOptions.DriverConfig.Name",
    "volume-label": "VolumeOptions.Labels",
    "volume-opt": "VolumeOptions.DriverConfig.Options",
    "tmpfs-size": "TmpfsOptions.SizeBytes",
    "tmpfs-mode": "TmpfsOptions.Mode",
}


class PublishedPort(NamedTuple):
    """A published port.

    `published` is 0 if Docker assigns it. `mode` is "ingress" (all nodes) or "host" (nodes with a task).
    """

    target: int
    published: int = 0
    protocol: str = "tcp"
    mode: str = "ingress"

    def __str__(self) -> str:
        if self.mode != "ingress":
            return f"published={self.published},target={self.target},protocol={self.protocol},mode={self.mode}"
        target = f"{self.target}/{self.protocol}".removesuffix("/tcp")
        return f"{self.published}:{target}" if self.published else target


# ---- Parsing user input (raises ValueError, KeyError or InvalidInput)


def require_match(pattern: str, text: str) -> str:
    if not re.fullmatch(pattern, text, re.ASCII):
        raise ValueError(text)
    return text


def _parse_number(text: str) -> float:
    return float(require_match(r"\d{0,9}[.,]?\d{1,9}", text).replace(",", "."))


def parse_seconds(text: str) -> float:
    """Parse a Go duration such as "1m30s" into seconds. A bare number means seconds."""
    if _DURATION_PATTERN.sub("", text):
        return _parse_number(text)
    return sum(float(number) * _UNIT_SECONDS[unit] for number, unit in _DURATION_PATTERN.findall(text))


def split_assignment(text: str) -> tuple[str, str]:
    """Split NAME=VALUE. Without "=", the value is empty."""
    name, _equals, value = text.partition("=")
    return name, value


class SplitOptions(NamedTuple):
    known_options: dict[str, str]
    others: list[str]  # each as KEY=VALUE


def split_options(text: str, *, known_keys: Sequence[str], default_key: str = "") -> SplitOptions:
    """Split options such as "source=/data,target=/data,readonly" into those with `known_keys` and the rest.

    A text without "=" is taken as the value of `default_key`.
    """
    pairs = (part.partition("=") for part in next(csv.reader([text if "=" in text else f"{default_key}={text}"])))
    items = [(_KEY_ALIASES.get(key, key), value if has_value else "true") for key, has_value, value in pairs]
    return SplitOptions(
        known_options={key: value for key, value in items if key in known_keys},
        others=[f"{key}={value}" for key, value in items if key not in known_keys],
    )


@lru_cache(4096)  # every state repeats the same texts
def parse_ports(text: str) -> tuple[PublishedPort, ...]:
    if "=" in text:
        fields, unknown = split_options(text, known_keys=["target", "published", "protocol", "mode"])
        if unknown:
            raise ValueError(text)
        (port,) = parse_ports(f"{fields.get('published', 0)}:{fields['target']}/{fields.get('protocol', 'tcp')}")
        return (port._replace(mode=require_match("ingress|host", fields.get("mode", "ingress"))),)
    if re.match(r"\[|\d+\.\d+\.\d+\.\d+:", text):
        raise InvalidInput(_("Docker publishes a service's port on all addresses of the nodes. Omit the address."))
    first_published, last_published, first_target, last_target, protocol = re.findall(
        f"^{_PORT}$", require_match(_PORT, text)
    )[0]
    targets = [*range(int(first_target), int(last_target or first_target) + 1)]
    published_ports = [0] * len(targets)
    if first_published:
        published_ports = [*range(int(first_published), int(last_published or first_published) + 1)]
    if len(targets) == 1:  # a range may be published to a single port
        targets *= len(published_ports)
    if not targets or min(targets) < 1 or max(targets + published_ports) >= 2**16:
        raise ValueError(text)
    return tuple(PublishedPort(*pair, protocol or "tcp") for pair in zip(targets, published_ports, strict=True))


def _parse_mount(text: str) -> str:
    """Parse a mount in the syntax of `--mount` or of `docker run --volume`."""
    if "=" in text:
        fields, options = split_options(text, known_keys=["type", "source", "target", "readonly"])
        kind = fields.get("type", "volume")
        source = fields.get("source", "")
        target = fields["target"]
        read_only = fields.get("readonly", "").lower() in ("true", "1")
    else:
        source, target, *mode = require_match("[^:]+:[^:]+(:r[ow])?", text).split(":")
        kind = "bind" if source[0] in "/.~" else "volume"
        read_only = mode == ["ro"]
        options = []
    if target[:1] != "/" or (kind == "bind" and source[:1] != "/"):
        raise InvalidInput(_("Use absolute paths, starting with “/”."))
    return format_mount(
        kind=require_match("bind|volume|tmpfs|npipe", kind),
        source=source,
        target=target,
        read_only=read_only,
        options=options,
    )


def short_syntax(value: str) -> str:
    """Return a mount, network, secret or config in short syntax, such as "data:/srv". Other values are unchanged."""
    match = _SHORT_MOUNT.fullmatch(value)
    if not match:
        return _NAMED_REFERENCE.sub(r"\1:", value)
    source, target, read_only = match.groups()
    return f"{source}:{target}:ro" if read_only else f"{source}:{target}"


def _parse_file_reference(text: str) -> str:
    fields, unknown = split_options(text, known_keys=["source", "target", "uid", "gid", "mode"], default_key="source")
    if unknown:
        raise ValueError(text)
    mode = int(fields.pop("mode", "444"), 8)
    return format_file_reference(fields.pop("source"), mode=mode, **fields)


def _parse_network(text: str) -> str:
    fields, others = split_options(text, known_keys=["name"], default_key="name")
    aliases = []
    driver_opts = {}
    for option in others:
        kind, _equals, value = require_match("(alias|driver-opt)=.+", option).partition("=")
        if kind == "alias":
            aliases.append(value)
        else:
            name, setting = split_assignment(value)
            driver_opts[name] = setting
    return format_network(fields["name"], aliases, driver_opts)


def _parse_key_value(text: str) -> str:
    name, _equals, value = text.removeprefix("--").partition("=")
    return f"{require_match('[^ ]+', name)}={value}"


# ---- Formatting normalized values


def format_go_duration(seconds: float) -> str:
    minutes, rest = divmod(seconds, 60)
    if not minutes:
        return f"{rest:.9g}s"
    return f"{minutes:.0f}m{rest:.9g}s" if rest else f"{minutes:.0f}m"


def _format_size(size: int) -> str:
    """Format a size in the largest unit that represents it exactly."""
    for suffix, factor in (("T", 1024**4), ("G", 1024**3), ("M", 1024**2), ("K", 1024)):
        if size and size % factor == 0:
            return f"{size // factor}{suffix}"
    return str(size)


def format_mount(kind: str, source: str, target: str, read_only: bool = False, options: Iterable[str] = ()) -> str:
    """Format a mount as CSV. `options` are further `--mount` options, such as "volume-nocopy=true"."""
    fields = [
        f"type={kind}",
        f"source={source}" if source else "",
        f"target={target}",
        "readonly" if read_only else "",
        *options,
    ]
    return _csv(filter(None, fields))


def format_file_reference(source: str, target: str = "", uid: str = "0", gid: str = "0", mode: int = 0o444) -> str:
    """Format a secret or config that is mounted as a file in the containers."""
    extra = re.sub(r",(uid=0|gid=0|mode=0444)(?=,|$)", "", f",uid={uid},gid={gid},mode={mode:04o}")
    return f"source={source},target={target or source}{extra}" if extra or target not in ("", source) else source


def format_network(name: str, aliases: Iterable[str] = (), driver_opts: Mapping[str, str] | None = None) -> str:
    options = [f"alias={alias}" for alias in aliases or ()]
    options += [f"driver-opt={option}" for option in format_values(driver_opts)]
    return _csv([f"name={name}", *options]) if options else name


def _csv(fields: Iterable[str]) -> str:
    quoted = ('"' + field.replace('"', '""') + '"' if re.search('[",\n]', field) else field for field in fields)
    return ",".join(quoted)


def normalize_image(image: str) -> str:
    """Normalize an image name as Docker does: with a tag, and without the Docker Hub prefix."""
    name = re.sub(r"^(?:docker\.io/|index\.docker\.io/)(?:library/)?", "", image)
    return name if not name or ":" in name.rpartition("/")[2] or "@" in name else f"{name}:latest"


# ---- Converting values from the API or a Compose file


def get_by_dotted_path(raw: Any, path: str) -> Any:
    """Return the value at a dotted path; None if any part of the path is missing."""
    for key in path.split("."):
        raw = (raw or {}).get(key)
    return raw


def _format_scalar(value: Any) -> str:
    if isinstance(value, tuple):  # an item of a mapping
        return f"{value[0]}={value[1] or ''}"
    return "true" if value is True else str(value)


def format_values(value: Any, format_item: Callable[[Any], FlagValues] = _format_scalar) -> list[str]:
    """Format each item of a scalar, list or mapping. An empty value yields nothing, but 0 is a value."""
    if value is False or not (value or value == 0):
        return []
    if isinstance(value, Mapping):
        items = sorted(value.items())
    elif isinstance(value, list):
        items = value
    else:
        items = [value]
    return [line for item in items for line in _as_values(format_item(item))]


def _as_values(values: FlagValues) -> Iterable[str]:
    return (values,) if isinstance(values, str) else values


def option_lines(options: Mapping[str, Any]) -> list[str]:
    return [f"{name}={text}" for name, value in options.items() for text in format_values(value)]


def _mount_from_api(raw: Mapping[str, Any]) -> str:
    options = {name: get_by_dotted_path(raw, path) for name, path in _MOUNT_OPTIONS.items()}
    options["tmpfs-mode"] = options["tmpfs-mode"] and f"{options['tmpfs-mode']:o}"
    kind = raw.get("Type") or "bind"
    read_only = bool(raw.get("ReadOnly"))
    return format_mount(
        kind, source=raw.get("Source") or "", target=raw["Target"], read_only=read_only, options=option_lines(options)
    )


def _file_reference_from_api(raw: Mapping[str, Any]) -> FlagValues:
    """Format a secret or config reference. A config can also be a Windows credential spec, which is not a file."""
    key = raw.get("SecretName") or raw["ConfigName"]
    file = raw.get("File")
    if not file:
        return ()
    return format_file_reference(
        source=key,
        target=file["Name"],
        uid=file.get("UID", "0"),
        gid=file.get("GID", "0"),
        mode=file.get("Mode", 0o444),
    )


def port_from_api(raw: Mapping[str, Any]) -> str:
    mode = raw.get("PublishMode") or "ingress"
    protocol = raw.get("Protocol") or "tcp"
    return str(PublishedPort(raw["TargetPort"], raw.get("PublishedPort") or 0, protocol, mode))


def _hosts_from_api(line: str) -> FlagValues:
    """Convert a hosts line such as "10.0.0.5 db store" into one entry per name."""
    address, *names = line.split() or [""]
    return [f"{name}:{address}" for name in names] or line


def _health_check_from_api(test: list[str]) -> str:
    """Format a health check. One that runs without a shell starts with "exec"."""
    if test == ["NONE"]:
        return NO_HEALTHCHECK
    return test[1] if test[0] == "CMD-SHELL" else f"exec {shlex.join(test[1:])}"


def _image_from_api(image: str) -> str:
    """Normalize an image name, without the digest that Docker appends to the tag."""
    return normalize_image(re.sub(r"(:[\w.-]+)@.*", r"\1", image))


def _network_from_api(raw: Mapping[str, Any]) -> str:
    return format_network(raw["Target"], raw.get("Aliases") or (), raw.get("DriverOpts"))


def _generic_resource_from_api(raw: Mapping[str, Any]) -> str:
    """Format a resource such as {"DiscreteResourceSpec": {"Kind": "gpu", "Value": 2}} as "gpu=2"."""
    resource = next(iter(raw.values()))
    return "=".join(str(value) for _key, value in sorted(resource.items()))


class ValueKind(NamedTuple):
    """The functions that normalize one kind of value from user input and from API data."""

    parse: Callable[[str], FlagValues]
    from_api: Callable[[Any], FlagValues]


VALUE_KINDS = {
    "text": ValueKind(str, _format_scalar),
    "image": ValueKind(normalize_image, _image_from_api),
    "integer": ValueKind(lambda text: str(int(require_match(r"\d{1,9}", text))), str),
    "ratio": ValueKind(lambda text: f"{_parse_number(text):.9g}", "{:.9g}".format),
    "cpus": ValueKind(lambda text: f"{_parse_number(text):.9g}", lambda nano: f"{nano / BILLION:.9g}"),
    "size": ValueKind(lambda text: _format_size(parse_size(text)), _format_size),
    "duration": ValueKind(
        lambda text: format_go_duration(parse_seconds(text)), lambda nano: format_go_duration(nano / BILLION)
    ),
    "monitor": ValueKind(
        lambda text: format_go_duration(parse_seconds(text) or _DEFAULT_MONITOR_SECONDS),
        lambda nano: format_go_duration(nano / BILLION or _DEFAULT_MONITOR_SECONDS),
    ),
    "command": ValueKind(lambda text: shlex.join(shlex.split(text)), shlex.join),
    "health-check": ValueKind(
        lambda text: NO_HEALTHCHECK if text.lower() == NO_HEALTHCHECK else text, _health_check_from_api
    ),
    "pair": ValueKind(_parse_key_value, _format_scalar),
    "port": ValueKind(lambda text: map(str, parse_ports(text)), port_from_api),
    "mount": ValueKind(_parse_mount, _mount_from_api),
    "file-reference": ValueKind(_parse_file_reference, _file_reference_from_api),
    "network": ValueKind(_parse_network, _network_from_api),
    "spread": ValueKind(
        str, lambda raw: f"spread={get_by_dotted_path(raw, 'Spread.SpreadDescriptor') or raw['spread']}"
    ),
    "host": ValueKind(str, _hosts_from_api),
    "limit": ValueKind(_parse_key_value, lambda raw: f"{raw['Name']}={raw['Soft']}:{raw['Hard']}"),
    "resource": ValueKind(_parse_key_value, _generic_resource_from_api),
}


# Values of `ServiceFlag.removal_key`, as written in flags.json.
REMOVE_BY_WHOLE_VALUE = ""
REMOVE_BY_NAME = "="  # the NAME of NAME=VALUE
REMOVE_BY_TARGET_PORT = ":"  # the TARGET of PUBLISHED:TARGET
REMOVE_BY_RESET = "RESET"  # there is no `--…-rm`: Docker empties the list if it is given this word as a value


class ServiceFlag(NamedTuple):
    """The definition of a service setting.

    Attributes:
        title: Its display name (to be translated).
        subtitle: Distinguishes flags with the same title, as in "Limits: memory" (to be translated).
        form: Its tab and row in the form; empty for a flag that is entered as a free "option".
        kind: The kind of its value; see `VALUE_KINDS`.
        example: An example input, or all choices ("a | b").
        pattern: A pattern that the input must match.
        default: The default value.
        removal_key: How `docker service update --…-rm` names a value of a repeatable flag: one of the `REMOVE_BY_…`
            constants, or a field of the value, such as "target" for a mount. None if the flag takes a single value.
        service, container: Its dotted path in the API's data for a service and for a container.
        compose: Its path in a service of a Compose file.
    """

    title: str = ""
    subtitle: str = ""
    form: Sequence[Any] = ()
    kind: str = "text"
    example: str = ""
    pattern: str = ""
    default: str = ""
    removal_key: str | None = None
    service: str = ""
    container: str = ""
    compose: str = ""

    @property
    def is_repeatable(self) -> bool:
        return self.removal_key is not None

    def parse(self, text: str) -> Iterable[str]:
        """Parse user input. One line may yield several values."""
        pattern = self.pattern or (self.example.replace(" | ", "|") if "|" in self.example else "")
        return _as_values(VALUE_KINDS[self.kind].parse(require_match(pattern, text) if pattern else text))


SERVICE_FLAGS = {
    name: ServiceFlag(**fields) for name, fields in json.loads(resource_text("docker", "flags.json")).items()
}
DEFAULT_VALUES: dict[str, tuple[str, ...]] = {
    name: (flag.default,) for name, flag in SERVICE_FLAGS.items() if flag.default
}
FORM_FLAGS = {name: flag for name, flag in SERVICE_FLAGS.items() if flag.form}


def extract_settings(raw: Mapping[str, Any], source: str) -> dict[str, list[str]]:
    """Extract flag → values from `raw`. `source` is "service" or "container" for API data, or "compose"."""
    settings = {}
    for name, flag in SERVICE_FLAGS.items():
        value = get_by_dotted_path(raw, getattr(flag, source))
        value_kind = VALUE_KINDS[flag.kind]
        # for these kinds, a list is a single value
        is_single_value = value and flag.kind in ("command", "health-check")
        uses_input_syntax = source == "compose" and flag.kind in ("duration", "monitor", "size", "cpus")
        normalize = value_kind.parse if uses_input_syntax else value_kind.from_api
        settings[name] = format_values([value] if is_single_value else value, normalize)
    return settings
