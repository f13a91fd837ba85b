"""Read options and option groups, and build the commands that change options. Reads take no lock but block."""

import re
from collections.abc import Mapping
from typing import NamedTuple

from nasclustergui.core.clock import collect_response_timestamps, wall_time
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import NodeError, UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.commands import gluster, volume_set_help
from nasclustergui.subsystems.gluster.commands.misc import OptionHelp, parse_option_help
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse, translate_parse_errors, xml_or_raise
from nasclustergui.subsystems.gluster.commands.values import find_all, optional_text, required_integer, required_text
from nasclustergui.subsystems.gluster.options.model import (
    MAX_OP_VERSION_OPTION,
    OP_VERSION_OPTION,
    POOL_SCOPE,
    OptionGroup,
    OptionSet,
    VolumeOption,
)
from nasclustergui.subsystems.gluster.pool import Pool, gluster_change_command

DEFAULT_MARKER = "(DEFAULT)"
GROUPS_SCRIPT = load_script("gluster", "option_groups.sh")


class ReportedValue(NamedTuple):
    """An option value as `volume get` shows it."""

    value: str
    is_default: bool


def set_option_command(scope: str, option: str, value: str | None) -> Command:
    """Build the command that sets an option, or resets it if `value` is None. `scope` is a volume name or POOL."""
    if value is None:
        return gluster_change_command("volume", "reset", scope, option)
    return gluster_change_command("volume", "set", scope, option, value)


def parse_values(response: GlusterResponse) -> Mapping[str, ReportedValue]:
    """Parse `volume get SCOPE all` into values by option name. Gluster's "(null)" becomes ""."""
    root = xml_or_raise(response)
    with translate_parse_errors(response):
        reported = [
            (required_text(element, "Option"), _parse_value(optional_text(element, "Value")))
            for element in find_all(root, "volGetopts/Opt")
        ]
        if not reported or required_integer(root, "volGetopts/count") != len(reported):
            raise ValueError(_("the option count does not match the list"))
    return dict(reversed(reported))  # if several translators have an option, the first entry is the relevant one


def parse_groups(result: Result) -> Mapping[str, Mapping[str, str]]:
    """Parse the options of each group, in file order. Raises UnexpectedOutput if the output is incomplete."""
    lines = result.stdout.splitlines()
    if result.status or not lines or lines[-1] != "==":
        details = f"{result.stdout}\n{result.stderr}".strip()
        raise UnexpectedOutput(_("Cannot read gluster's option group files."), details=details)
    _head, *parts = re.split(r"^== (.*)\n", result.stdout, flags=re.MULTILINE)
    return {name: _parse_group(block) for name, block in zip(parts[::2], parts[1::2], strict=True)}


def _parse_group(block: str) -> dict[str, str]:
    """Parse "option=value" lines, skipping comments and the end marker."""
    pairs = (line.partition("=") for line in block.splitlines() if not line.lstrip().startswith(("#", "==")))
    return {name.strip(): value.strip() for name, equals, value in pairs if equals}


def _parse_value(reported: str) -> ReportedValue:
    value = reported.removesuffix(DEFAULT_MARKER).strip()
    return ReportedValue("" if value == "(null)" else value, reported.endswith(DEFAULT_MARKER))


def read_options(pool: Pool, scope: str, explicit: Mapping[str, str], job: Job) -> OptionSet:
    """Read all options of a volume, or of the pool if `scope` is POOL.

    `explicit` holds the options that `volume info` lists as set. Raises the same errors as `Pool.query`, and
    CommandFailed if the volume no longer exists.
    """
    pool_values = pool.query(gluster("volume", "get", POOL_SCOPE, "all"), parse_values, job)
    help_by_name = _cached_help(pool, pool_values, job)
    if scope == POOL_SCOPE:
        by_name = {name: _pool_option(name, value, help_by_name) for name, value in pool_values.items()}
    else:
        values = pool.query(gluster("volume", "get", scope, "all"), parse_values, job)
        names = dict.fromkeys((*values, *help_by_name, *explicit))
        by_name = {
            name: build_option(name, values, help_by_name, explicit) for name in names if name not in pool_values
        }
    return OptionSet(scope, by_name, wall_time())


def _cached_help(pool: Pool, pool_values: Mapping[str, ReportedValue], job: Job) -> Mapping[str, OptionHelp]:
    """Return the option help, cached per release: it is more expensive than all values and only changes on
    upgrades.
    """
    release = pool_values[MAX_OP_VERSION_OPTION].value if MAX_OP_VERSION_OPTION in pool_values else ""
    if not release or release not in pool.option_help:
        # Collect this response's time separately and discard it, or playback would show the values as that old.
        with collect_response_timestamps():
            pool.option_help[release] = {
                entry.name: entry for entry in pool.query(volume_set_help(), parse_option_help, job)
            }
    return pool.option_help[release]


def build_option(
    name: str, values: Mapping[str, ReportedValue], help_by_name: Mapping[str, OptionHelp], explicit: Mapping[str, str]
) -> VolumeOption:
    """Combine the output of `volume get`, `volume set help` and `volume info` into one option."""
    help_entry = help_by_name.get(name)
    default = None
    if help_entry is not None:
        default = "" if help_entry.default == "(null)" else help_entry.default
    reported = values.get(name)
    if name in explicit:
        return VolumeOption(
            name=name, value=explicit[name], default=default, is_set=True, description=_description(help_entry)
        )
    value = reported.value if reported else (default or "")
    return VolumeOption(
        name=name,
        value=value,
        default=value if reported else default,
        is_set=False,
        description=_description(help_entry),
    )


def read_option_groups(pool: Pool, job: Job) -> tuple[OptionGroup, ...]:
    """Read the option groups from a node's group files, falling back to the built-in list."""
    for node in pool.client.nodes_by_preference():
        try:
            return build_option_groups(
                parse_groups(pool.run_on_node(node, shell(GROUPS_SCRIPT, GROUPS_DIRECTORY, timeout=10.0), job)),
                node,
            )
        except NodeError, UnexpectedOutput:
            job.raise_if_cancelled()
    return build_option_groups({}, node="")


def read_explicit_value(pool: Pool, scope: str, name: str, job: Job) -> str | None:
    """Read the explicitly set value of an option, or None if it has its default. Raises NasError."""
    if scope == POOL_SCOPE:
        value = pool.query(gluster("volume", "get", POOL_SCOPE, name), parse_values, job)[name]
        return None if value.is_default else value.value
    return pool.read_volume(scope, job).options.get(name)


def _pool_option(name: str, value: ReportedValue, help_by_name: Mapping[str, OptionHelp]) -> VolumeOption:
    help_entry = help_by_name.get(name)
    documented_default = help_entry.default if help_entry and help_entry.default != "(null)" else None
    default = value.value if value.is_default else documented_default
    is_set = not value.is_default and name not in (OP_VERSION_OPTION, MAX_OP_VERSION_OPTION)
    return VolumeOption(
        name=name, value=value.value, default=default, is_set=is_set, description=_description(help_entry)
    )


def _description(help_entry: OptionHelp | None) -> str:
    return " ".join(help_entry.description.split()) if help_entry else ""


GROUPS_DIRECTORY = "/var/lib/glusterd/groups"
SMALL_FILES = "small-files"  # the application's name for two gluster groups that belong together

_INVALIDATION = {"features.cache-invalidation": "on", "features.cache-invalidation-timeout": "600"}
_METADATA_CACHE_OPTIONS = {
    "performance.stat-prefetch": "on",
    "performance.cache-invalidation": "on",
    "performance.md-cache-timeout": "600",
    "network.inode-lru-limit": "200000",
}
_NEGATIVE_LOOKUP = {"performance.nl-cache": "on", "performance.nl-cache-timeout": "600"}
BUILT_IN_GROUPS: Mapping[str, Mapping[str, str]] = {  # as shipped with GlusterFS 10
    "virt": {
        "performance.quick-read": "off",
        "performance.read-ahead": "off",
        "performance.io-cache": "off",
        "performance.low-prio-threads": "32",
        "network.remote-dio": "disable",
        "performance.strict-o-direct": "on",
        "cluster.eager-lock": "enable",
        "cluster.quorum-type": "auto",
        "cluster.server-quorum-type": "server",
        "cluster.data-self-heal-algorithm": "full",
        "cluster.locking-scheme": "granular",
        "cluster.shd-max-threads": "8",
        "cluster.shd-wait-qlength": "10000",
        "features.shard": "on",
        "user.cifs": "off",
        "cluster.choose-local": "off",
        "client.event-threads": "4",
        "server.event-threads": "4",
        "performance.client-io-threads": "on",
        "network.ping-timeout": "20",
        "server.tcp-user-timeout": "20",
        "server.keepalive-time": "10",
        "server.keepalive-interval": "2",
        "server.keepalive-count": "5",
        "cluster.lookup-optimize": "off",
    },
    "metadata-cache": _INVALIDATION | _METADATA_CACHE_OPTIONS,
    "nl-cache": _INVALIDATION | _NEGATIVE_LOOKUP | {"network.inode-lru-limit": "200000"},
    "samba": {
        **_INVALIDATION,
        "performance.cache-samba-metadata": "on",
        **_METADATA_CACHE_OPTIONS,
        **_NEGATIVE_LOOKUP,
        "performance.readdir-ahead": "on",
        "performance.parallel-readdir": "on",
        "performance.write-behind": "off",
    },
}


def build_option_groups(groups: Mapping[str, Mapping[str, str]], node: str) -> tuple[OptionGroup, ...]:
    """Return all option groups, the common ones first. `groups` holds the group files read from `node`, if any."""
    titles = _group_titles()
    common = {name: OptionGroup(name, title, *_group_values(name, groups, node)) for name, title in titles.items()}
    rest = [name for name in groups if name not in titles and name not in ("metadata-cache", "nl-cache")]
    others = [
        OptionGroup(name, name, *_group_values(name, groups, node)) for name in ("metadata-cache", "nl-cache", *rest)
    ]
    return (*(group for group in common.values() if group.values), *others)


def _group_titles() -> Mapping[str, str]:
    return {
        "virt": _("Virtual machines"),
        SMALL_FILES: _("Small files"),
        "samba": _("Windows shares (Samba)"),
        "db-workload": _("Databases"),
        "distributed-virt": _("Virtual machines, no replication"),
        "gluster-block": _("Block devices (gluster-block)"),
    }


def _group_values(name: str, groups: Mapping[str, Mapping[str, str]], node: str) -> tuple[str, Mapping[str, str]]:
    """Return the source and the values of a group. The values are empty if it has no file and is not built in."""
    if name == SMALL_FILES:
        first, values = _group_values("metadata-cache", groups, node)
        second, extra_values = _group_values("nl-cache", groups, node)
        return (first if first == second else f"{first}, {second}"), {**values, **extra_values}
    if name in groups:
        return f"{node}:{GROUPS_DIRECTORY}/{name}", groups[name]
    return _("built in, as shipped with GlusterFS 10"), BUILT_IN_GROUPS.get(name, {})
