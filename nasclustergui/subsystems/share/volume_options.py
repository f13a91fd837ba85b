"""The GlusterFS options of a volume that holds shares."""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from itertools import chain

from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.model.volumes import PoolVolume

DEAD_PEER_SECONDS = 7
# Bricks keep a dead node's locks, and clients wait for its bricks, until the TCP connection times out. Unlike with
# network.ping-timeout, the kernel answers, so a busy brick is not taken for a dead one.
FAILOVER_OPTIONS = {
    f"{side}.{option}": str(seconds)
    for side in ("server", "client")
    for option, seconds in (("tcp-user-timeout", DEAD_PEER_SECONDS), ("keepalive-time", 2), ("keepalive-interval", 1))
}
_SAFE_CACHES = {
    # The group "samba" caches lookups for 10 minutes, and a rename on another node does not reliably invalidate them.
    "performance.nl-cache": "off",
    "performance.md-cache-timeout": "1",
    # With it, a mount can keep serving a file that a rebalance has moved as empty and unreadable.
    "performance.parallel-readdir": "off",
    # It delays the open on the bricks, so the handle becomes stale if another node replaces the file meanwhile.
    "performance.open-behind": "off",
}
# With these, clients of other nodes read files that are cut short or outdated.
_SAFE_DATA_CACHES = {"performance.write-behind": "off", "performance.quick-read": "off"}
# Samba opens a folder to create a file in it, and with read-ahead that starts to list the folder.
SPEED_OPTIONS = {"performance.readdir-ahead": "off"}
_OWN_OPTIONS = {**_SAFE_CACHES, **_SAFE_DATA_CACHES, **SPEED_OPTIONS, **FAILOVER_OPTIONS}


def cache_corrections(state: ShareState, name: str) -> dict[str, str]:
    """Return the options that the volume needs so that clients see the changes made through other nodes."""
    volume = state.volumes.get(name, PoolVolume(name))
    risky = volume.risky_cache_options or (tuple(_SAFE_CACHES) if volume.caches_lookups else ())
    corrections = {option: _SAFE_CACHES.get(option, "off") for option in risky}
    is_exported = any(export.volume == name for export in state.nfs.node_exports)
    if is_exported and any(name in server.caching_volumes for server in state.nfs.servers):
        corrections |= _SAFE_DATA_CACHES
    is_shared = any(share.volume == name for share in state.shares)
    if (is_exported or is_shared) and volume.lacks_upcalls:
        corrections["features.cache-invalidation"] = "on"
    if is_shared and volume.ignores_upcalls:
        corrections["performance.cache-invalidation"] = "on"
    return corrections


def volume_options_step(volume: str, node: str) -> Step:
    """Return the step that sets the options. It must precede the mounts: timeouts apply to new connections only."""
    title = _("Set the options for Samba on volume {volume}").format(volume=volume)
    expected = {"performance.cache-samba-metadata": "on", **_OWN_OPTIONS}
    description = _("Volume {volume} has the options for Samba").format(volume=volume)
    step = Step(title, node, _change_command("set-with-group", volume, _OWN_OPTIONS), driver="nodes")
    return step.with_postconditions(_options_are_set(description, volume, expected))


def cache_corrections_step(volume: str, node: str, corrections: Mapping[str, str]) -> Step:
    title = _("Set the options for Samba on volume {volume}").format(volume=volume)
    description = _("Volume {volume} has the options for Samba").format(volume=volume)
    step = Step(title, node, _change_command("set", volume, corrections), driver="nodes")
    return step.with_postconditions(_options_are_set(description, volume, corrections))


def hide_snapshots_step(volume: str, node: str, title: str) -> Step:
    """Return the step that removes `.snaps` from every directory."""
    options = {"features.uss": "off"}
    description = _("Volume {volume} has no .snaps").format(volume=volume)
    step = Step(title, node, _change_command("set", volume, options), driver="nodes")
    return step.with_postconditions(_options_are_set(description, volume, options))


def with_options_undo(step: Step, volume: str, previous: Mapping[str, str], group_options: Iterable[str]) -> Step:
    """Let `volume_options_step` be undone, given the volume's options and the names of those in the group "samba"."""
    # In reverse, because later options of the group depend on earlier ones.
    values = {name: previous.get(name, "") for name in reversed((*group_options, *_OWN_OPTIONS))}
    return replace(step, undo_command=_change_command("restore", volume, values))


def volume_options_consequence(volume: str) -> Consequence:
    title = _("The options of volume {volume} change for all of its clients").format(volume=volume)
    text = _(
        "Metadata is cached, write-behind and quick-read are off, "
        "and a machine that is silent for {seconds} s is disconnected."
    )
    return Consequence(Severity.INFO, title, text.format(seconds=DEAD_PEER_SECONDS))


def _change_command(action: str, volume: str, options: Mapping[str, str]) -> Command:
    return shell(load_script("share", "change_options.sh"), action, volume, *chain(*options.items()), timeout=300.0)


def _options_are_set(description: str, volume: str, options: Mapping[str, str]) -> Postcondition:
    command = shell(load_script("share", "has_options.sh"), volume, *chain(*options.items()), timeout=300.0)
    return command_succeeds(description, command)
