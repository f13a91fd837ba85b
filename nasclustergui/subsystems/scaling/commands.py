"""Commands that inspect, install, start and remove the scaling engine on a node."""

from __future__ import annotations

import re
from functools import cache
from hashlib import sha256

from nasclustergui.core.command import Command, Result
from nasclustergui.core.i18n import _
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.core.resources import resource_text
from nasclustergui.machines.scripts import parse_tagged_lines, shell, unexpected_output_error
from nasclustergui.subsystems.scaling.model import ScalingEngine

UNIT = "nascluster-scaling"
INSTALL_DIR = f"/usr/local/lib/{UNIT}"
UNIT_PATH = f"/etc/systemd/system/{UNIT}.service"
_VERSION_PATTERN = re.compile(r"^# nascluster-scaling (\d+)$", re.MULTILINE)

# Prints "@TAG VALUE" lines for `parse_engine_status`. The engine logs in to etcd with the credentials of the node's
# heartbeat service or with those of the local etcd member; see resources/scaling/nascluster-scaling.service.
STATUS_SCRIPT = r"""folder=$1; unit=$2; name=$3; heartbeat=/etc/nascluster/heartbeat.env
last_words() { journalctl -u "$name" _COMM=python3 -n 1 -o cat --no-pager -q 2>/dev/null; }
if [ -e "$folder/engine.py" ]; then
  echo "@version $(sed -n 's/^# nascluster-scaling //p' "$folder/engine.py" | head -n 1)"
  echo "@digest $(cat "$folder/rules.py" "$folder/engine.py" "$unit" 2>/dev/null | sha256sum | cut -d' ' -f1)"
  echo "@active $(systemctl is-active "$name" 2>/dev/null)"
  if systemctl is-active -q "$name"; then systemctl show -p StatusText --value "$name"; else last_words; fi |
    sed 's/^/@error /'
fi
echo "@swarm $(docker info --format '{{.Swarm.LocalNodeState}} {{.Swarm.ControlAvailable}}' 2>/dev/null)"
for program in python3 etcdctl; do command -v "$program" >/dev/null || echo "@lacks $program"; done
[ -e "$heartbeat" ] || grep -qs '^ETCD_ADVERTISE_CLIENT_URLS=.' /etc/default/etcd || echo "@lacks login"
grep -Eqs "^ETCDCTL_USER='?heartbeat-" "$heartbeat" && echo "@own_user"
echo "@end"
"""
# The unit counts as started once etcd and Docker have responded; otherwise its last log line gives the reason.
START_SCRIPT = f"""systemctl daemon-reload && systemctl enable -q {UNIT} && systemctl restart {UNIT} && exit
journalctl -u {UNIT} _COMM=python3 -n 1 -o cat --no-pager -q >&2; exit 1"""
REMOVE_SCRIPT = f"rm -rf {UNIT_PATH} {UNIT_PATH}.old {INSTALL_DIR} && systemctl daemon-reload"

READ_STATUS = shell(STATUS_SCRIPT, INSTALL_DIR, UNIT_PATH, UNIT, timeout=15.0)
START = Command(("sh", "-c", START_SCRIPT), timeout=60.0)
# The stopped engine's etcd keys disappear at once, and another engine becomes the leader
STOP = Command(("systemctl", "disable", "--now", UNIT))
ENABLE_AND_START = Command(("systemctl", "enable", "--now", UNIT), timeout=60.0)
REMOVE = Command(("sh", "-c", REMOVE_SCRIPT))


def engine_files(node: str) -> dict[str, str]:
    """Return the engine's files for a node, as path → content."""
    unit = resource_text("scaling", f"{UNIT}.service").replace("%NODE%", node)
    scripts = {f"{INSTALL_DIR}/{name}": resource_text("scaling", name) for name in ("rules.py", "engine.py")}
    return scripts | {UNIT_PATH: unit}


def engine_digest(node: str) -> str:
    """Return the SHA-256 of the concatenated engine files for that node."""
    return sha256("".join(engine_files(node).values()).encode()).hexdigest()


def is_current(node: str) -> Postcondition:
    """Require that the node has the engine that is shipped with the application."""
    command = shell('cat -- "$@" | sha256sum | cut -c1-64', *engine_files(node))
    return command_succeeds(
        _("The scaling engine files match those of the application"), command, output=engine_digest(node)
    )


def is_stopped() -> Postcondition:
    """Require that the engine is neither running nor enabled at boot."""
    command = shell('! systemctl is-active "$1" >&2 && ! systemctl is-enabled "$1" >&2', UNIT)
    return command_succeeds(_("The scaling engine is stopped and disabled"), command)


def is_removed() -> Postcondition:
    """Require that none of the engine's files remain."""
    command = shell('ls -d -- "$@" 2> /dev/null; true', INSTALL_DIR, UNIT_PATH)
    return command_succeeds(_("The scaling engine files are deleted"), command, output="")


@cache
def shipped_version() -> int:
    """Return the version of the shipped engine, from the second line of its script."""
    match = _VERSION_PATTERN.search(resource_text("scaling", "engine.py"))
    assert match is not None
    return int(match[1])


def parse_engine_status(node: str, result: Result) -> ScalingEngine:
    """Parse the output of `READ_STATUS`. Raises UnexpectedOutput."""
    if "swarm" not in (tags := parse_tagged_lines(result)):
        raise unexpected_output_error(node, result)
    first = {tag: values[0] for tag, values in tags.items()}
    number = first.get("version", "0")
    swarm = first["swarm"].split()
    return ScalingEngine(
        node,
        int(number) if number.isdigit() else 0,
        first.get("digest") == engine_digest(node),
        first.get("active") == "active",
        is_manager=swarm[1:] == ["true"],
        in_swarm=swarm[:1] == ["active"],
        outside_swarm=swarm[:1] == ["inactive"],
        missing_prerequisites=tuple(tags.get("lacks", ())),
        uses_heartbeat_user="own_user" in tags,
        error=first.get("error", ""),
    )
