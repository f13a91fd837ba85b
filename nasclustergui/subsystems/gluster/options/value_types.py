"""Infer the value type of an option from its default, its help text and gluster's observed error messages."""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.gluster_switches import FALSE_VALUES, TRUE_VALUES
from nasclustergui.core.i18n import _
from nasclustergui.core.units import parse_size
from nasclustergui.subsystems.gluster.options.model import VolumeOption

LOG_LEVELS = ("DEBUG", "TRACE", "INFO", "WARNING", "ERROR", "CRITICAL", "NONE")


class ValueKind(StrEnum):
    SWITCH = "switch"
    CHOICE = "choice"
    NUMBER = "number"
    SIZE = "size"
    PERCENT = "percent"
    TEXT = "text"


@dataclass(frozen=True)
class ValueType:
    """The values that an option accepts.

    Attributes:
        choices: Values to offer. For the kind CHOICE, the list is complete.
        low, high: The range of a number, None if unknown.
    """

    kind: ValueKind
    choices: tuple[str, ...] = ()
    low: int | None = None
    high: int | None = None


CHOICES: Mapping[str, tuple[str, ...]] = {
    "cluster.quorum-type": ("auto", "fixed", "none"),
    "cluster.server-quorum-type": ("none", "server"),
    "cluster.data-self-heal-algorithm": ("full", "diff"),
    "cluster.data-self-heal": ("on", "off", "open"),
    "cluster.favorite-child-policy": ("none", "size", "ctime", "mtime", "majority"),
    "cluster.locking-scheme": ("full", "granular"),
    "cluster.lookup-unhashed": ("on", "off", "auto"),
    "cluster.rebal-throttle": ("lazy", "normal", "aggressive"),
    "disperse.cpu-extensions": ("none", "auto", "x64", "sse", "avx"),
    "disperse.read-policy": ("round-robin", "gfid-hash"),
    "features.retention-mode": ("relax", "enterprise"),
    "locks.mandatory-locking": ("off", "file", "forced", "optimal"),
    "config.transport": ("tcp", "rdma", "tcp,rdma"),
    "diagnostics.brick-logger": ("gluster-log", "syslog"),
    "diagnostics.client-logger": ("gluster-log", "syslog"),
    "diagnostics.brick-log-format": ("no-msg-id", "with-msg-id"),
    "diagnostics.client-log-format": ("no-msg-id", "with-msg-id"),
    "storage.batch-fsync-mode": ("reverse-fsync", "syncfs", "syncfs-single-fsync", "syncfs-reverse-fsync", "none"),
    "transport.address-family": ("inet", "inet6"),
}
RANGES: Mapping[str, tuple[int, int]] = {  # taken from gluster's error messages
    "network.ping-timeout": (0, 1013),
    "cluster.read-hash-mode": (0, 5),
    "cluster.server-quorum-ratio": (0, 100),
    "features.default-soft-limit": (0, 100),
    "features.hard-timeout": (0, 60),
    "cluster.min-free-disk": (0, 100),
}
_PERCENT_OPTIONS = frozenset(
    {"storage.reserve", "cluster.min-free-disk", "cluster.min-free-inodes", "cluster.server-quorum-ratio"}
)
_SIZE_PATTERN = re.compile(r"\d+(\.\d+)? ?(B|[KMGTP]i?B)", re.IGNORECASE)
_RANGE_PATTERN = re.compile(r"[Mm]inimum value is (-?\d+),? (?:and )?maximum value is (-?\d+)")


def infer_value_type(option: VolumeOption) -> ValueType:
    """Infer the value type of an option. The result may be a guess, so use it for hints, never to reject a value."""
    name = option.name
    default = (option.default or option.value).strip()
    if name.endswith("log-level"):
        return ValueType(ValueKind.CHOICE, LOG_LEVELS)
    if name in CHOICES:
        return ValueType(ValueKind.CHOICE, CHOICES[name])
    low, high = _range(option)
    if name in _PERCENT_OPTIONS or default.endswith("%"):
        return ValueType(ValueKind.PERCENT, low=low, high=high)
    word = default.lower()
    if word in (*TRUE_VALUES, *FALSE_VALUES) and not word.isdigit():
        index = TRUE_VALUES.index(word) if word in TRUE_VALUES else FALSE_VALUES.index(word)
        # the pair of words that this option uses
        return ValueType(ValueKind.SWITCH, (TRUE_VALUES[index], FALSE_VALUES[index]))
    if _SIZE_PATTERN.fullmatch(default):
        return ValueType(ValueKind.SIZE)
    if re.fullmatch(r"-?\d+", default):
        return ValueType(ValueKind.NUMBER, low=low, high=high)
    return ValueType(ValueKind.TEXT)


def input_hint(value_type: ValueType) -> str:
    """Return a sentence that describes the expected value, or "" if any value is accepted."""
    if value_type.kind is ValueKind.SIZE:
        return _("A size such as 64MB or 1GB. A number without a unit means bytes.")
    if value_type.kind is ValueKind.PERCENT:
        return _("A percentage such as 10%. Some options also accept a size.")
    if value_type.kind is ValueKind.NUMBER and value_type.low is not None:
        return _("A number from {low} to {high}.").format(low=value_type.low, high=value_type.high)
    if value_type.kind is ValueKind.NUMBER:
        return _("A number.")
    return ""


def value_warning(value_type: ValueType, value: str) -> str:
    """Return why gluster will probably reject this value, or "" if there is no known problem."""
    text = value.strip()
    if value_type.kind is ValueKind.SWITCH and text.lower() not in (*TRUE_VALUES, *FALSE_VALUES):
        return _("This option appears to accept only on or off.")
    if value_type.kind is ValueKind.CHOICE and text not in value_type.choices:
        return _("Known values are {values}.").format(values=", ".join(value_type.choices))
    if value_type.kind in (ValueKind.NUMBER, ValueKind.PERCENT):
        return _number_warning(value_type, text)
    if value_type.kind is ValueKind.SIZE:
        try:
            parse_size(text)
        except ValueError:
            return _("This is not a valid size.")
    return ""


def _number_warning(value_type: ValueType, text: str) -> str:
    try:
        number = float(text.removesuffix("%")) if value_type.kind is ValueKind.PERCENT else int(text)
    except ValueError:
        return (
            "" if value_type.kind is ValueKind.PERCENT and _SIZE_PATTERN.fullmatch(text) else _("This is not a number.")
        )
    if value_type.low is not None and value_type.high is not None and not value_type.low <= number <= value_type.high:
        return _("The value should be between {low} and {high}.").format(low=value_type.low, high=value_type.high)
    return ""


def _range(option: VolumeOption) -> tuple[int | None, int | None]:
    if option.name in RANGES:
        return RANGES[option.name]
    match = _RANGE_PATTERN.search(option.description)
    return (int(match[1]), int(match[2])) if match else (None, None)
