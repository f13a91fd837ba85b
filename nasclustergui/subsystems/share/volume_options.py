"""The GlusterFS options of a volume that holds shares."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.machines.scripts import shell

DEAD_PEER_SECONDS = 7
# Bricks keep a dead node's locks, and clients wait for its bricks, until the TCP connection times out. Unlike with
# network.ping-timeout, the kernel answers, so a busy brick is not taken for a dead one.
FAILOVER_OPTIONS = {
    f"{side}.{option}": str(seconds)
    for side in ("server", "client")
    for option, seconds in (("tcp-user-timeout", DEAD_PEER_SECONDS), ("keepalive-time", 2), ("keepalive-interval", 1))
}
# The group "samba" caches lookups for 10 minutes, and a rename on another node does not reliably invalidate them.
_OWN_OPTIONS = {"performance.nl-cache": "off", "performance.md-cache-timeout": "1", **FAILOVER_OPTIONS}
# Any other gluster command, even a query, may hold the pool's lock for a moment.
_CHANGE_FUNCTION = """volume=$1 && shift
change() {
  for try in $(seq 30); do
    output=$(gluster --mode=script volume "$@" 2>&1) && return
    case $output in *"Another transaction"* | *"Locking failed"*) sleep 1 ;; *) break ;; esac
  done
  echo "$output" >&2
  exit 1
}
"""
_SET = _CHANGE_FUNCTION + 'change set "$volume" group samba\nchange set "$volume" "$@"'
_SET_OPTIONS = _CHANGE_FUNCTION + 'change set "$volume" "$@"'
_RESTORE = (
    _CHANGE_FUNCTION
    + """while [ $# -gt 0 ]; do
  if [ -n "$2" ]; then change set "$volume" "$1" "$2"; else change reset "$volume" "$1"; fi
  shift 2
done"""
)
_ARE_SET = """info=$(gluster volume info "$1") && shift || exit
while [ $# -gt 0 ]; do
  echo "$info" | grep -qxF "$1: $2" || { echo "$1" >&2; exit 1; }
  shift 2
done"""


def volume_options_step(volume: str, node: str) -> Step:
    """Return the step that sets the options. It must precede the mounts: timeouts apply to new connections only."""
    title = _("Set the options for Samba on volume {volume}").format(volume=volume)
    expected = {"performance.cache-samba-metadata": "on", "performance.write-behind": "off", **_OWN_OPTIONS}
    description = _("Volume {volume} has the options for Samba").format(volume=volume)
    step = Step(title, node, _command(_SET, volume, _OWN_OPTIONS), driver="nodes")
    return step.with_postconditions(command_succeeds(description, _command(_ARE_SET, volume, expected)))


def no_quick_read_step(volume: str, node: str) -> Step:
    """Return the step that keeps NFS-Ganesha from serving the old content of a small file that was just changed."""
    options = {"performance.quick-read": "off"}
    title = _("Turn off quick-read on volume {volume}").format(volume=volume)
    step = Step(title, node, _command(_SET_OPTIONS, volume, options), driver="nodes")
    return step.with_postconditions(command_succeeds(_("quick-read is off"), _command(_ARE_SET, volume, options)))


def serve_snapshots_step(volume: str, node: str) -> Step:
    """Return the step that provides `.snaps`. Without open-behind, the bricks check a file's ACL at every open."""
    options = {"features.uss": "on", "performance.open-behind": "off"}
    title = _("Let clients read the snapshots of {volume}").format(volume=volume)
    description = _("Volume {volume} shows its snapshots in .snaps").format(volume=volume)
    step = Step(title, node, _command(_SET_OPTIONS, volume, options), driver="nodes")
    return step.with_postconditions(command_succeeds(description, _command(_ARE_SET, volume, options)))


def with_options_undo(step: Step, volume: str, previous: Mapping[str, str], group_options: Iterable[str]) -> Step:
    """Let `volume_options_step` be undone, given the volume's options and the names of those in the group "samba"."""
    # In reverse, because later options of the group depend on earlier ones.
    values = {name: previous.get(name, "") for name in reversed((*group_options, *_OWN_OPTIONS))}
    return replace(step, undo_command=_command(_RESTORE, volume, values))


def volume_options_consequence(volume: str) -> Consequence:
    title = _("The options of volume {volume} change for all of its clients").format(volume=volume)
    text = _("Metadata is cached, write-behind is off, and a machine that is silent for {seconds} s is disconnected.")
    return Consequence(Severity.INFO, title, text.format(seconds=DEAD_PEER_SECONDS))


def _command(script: str, volume: str, options: Mapping[str, str]) -> Command:
    return shell(script, volume, *(word for pair in options.items() for word in pair), timeout=300.0)
