"""Commands that inspect, install, start and remove the scaling engine on a node."""

from __future__ import annotations

import re
from functools import cache
from hashlib import sha256

from nasclustergui.core.command import Command, Result
from nasclustergui.core.i18n import _
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.core.resources import resource_text
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.machines.heartbeat.files import store_module_text
from nasclustergui.machines.scripts import parse_tagged_lines, shell, unexpected_output_error
from nasclustergui.subsystems.scaling.model import ScalingEngineStatus

UNIT = "nascluster-scaling"
INSTALL_DIR = f"/usr/local/lib/{UNIT}"
UNIT_PATH = f"/etc/systemd/system/{UNIT}.service"
_VERSION_PATTERN = re.compile(r"^# nascluster-scaling (\d+)$", re.MULTILINE)

# Prints "@TAG VALUE" lines for `parse_engine_status`. The engine logs in to etcd with the credentials of the node's
# heartbeat service or with those of the local etcd member; see resources/scaling/nascluster-scaling.service.
# Its login for Consul is also installed with the heartbeat.
STATUS_SCRIPT = r"""folder=$1; unit=$2; name=$3; store=$4; heartbeat=/etc/nascluster/heartbeat.env
last_words() { journalctl -u "$name" _COMM=python3 -n 1 -o cat --no-pager -q 2>/dev/null; }
if [ -e "$folder/engine.py" ]; then
  echo "@version $(sed -n 's/^# nascluster-scaling //p' "$folder/engine.py" | head -n 1)"
  echo "@digest $(cd "$folder" && cat cluster_store.py rules.py engine.py "$unit" 2>/dev/null | sha256sum | cut -c1-64)"
  grep -qs '^ExecStart=.*engine.py [^ ]* consul$' "$unit" && echo "@uses_consul"
  echo "@active $(systemctl is-active "$name" 2>/dev/null)"
  if systemctl is-active -q "$name"; then systemctl show -p StatusText --value "$name"; else last_words; fi |
    sed 's/^/@error /'
fi
echo "@swarm $(docker info --format '{{.Swarm.LocalNodeState}} {{.Swarm.ControlAvailable}}' 2>/dev/null)"
command -v python3 >/dev/null || echo "@lacks python3"
if [ "$store" = consul ]; then
  [ -e /etc/nascluster/consul.env ] || echo "@lacks login"
else
  command -v etcdctl >/dev/null || echo "@lacks etcdctl"
  grep -Eqs '^(ETCDCTL_ENDPOINTS|ETCD_ADVERTISE_CLIENT_URLS)=.' "$heartbeat" /etc/default/etcd || echo "@lacks login"
  grep -Eqs "^ETCDCTL_USER='?heartbeat-" "$heartbeat" && echo "@own_user"
fi
echo "@end"
"""
# The unit counts as started once the store and Docker have responded; otherwise its last log line gives the reason.
START_SCRIPT = f"""systemctl daemon-reload && systemctl enable -q {UNIT} && systemctl restart {UNIT} && exit
journalctl -u {UNIT} _COMM=python3 -n 1 -o cat --no-pager -q >&2; exit 1"""
REMOVE_SCRIPT = f"rm -rf {UNIT_PATH} {UNIT_PATH}.old {INSTALL_DIR} && systemctl daemon-reload"

START_COMMAND = Command(("sh", "-c", START_SCRIPT), timeout=60.0)
# The stopped engine's keys disappear at once, and another engine becomes the leader
STOP_COMMAND = Command(("systemctl", "disable", "--now", UNIT))
ENABLE_AND_START_COMMAND = Command(("systemctl", "enable", "--now", UNIT), timeout=60.0)
REMOVE_COMMAND = Command(("sh", "-c", REMOVE_SCRIPT))


def status_command(store: StoreKind) -> Command:
    return shell(STATUS_SCRIPT, INSTALL_DIR, UNIT_PATH, UNIT, store.value, timeout=15.0).as_side_effect_free()


def engine_files(node: str, store: StoreKind) -> dict[str, str]:
    """Return the engine's files for a node, as path → content."""
    unit = resource_text("scaling", f"{UNIT}.service").replace("%NODE%", node).replace("%STORE%", store)
    scripts = {f"{INSTALL_DIR}/{name}": resource_text("scaling", name) for name in ("rules.py", "engine.py")}
    return {f"{INSTALL_DIR}/cluster_store.py": store_module_text(), **scripts, UNIT_PATH: unit}


def engine_digest(node: str, store: StoreKind) -> str:
    """Return the SHA-256 of the concatenated engine files for that node."""
    return sha256("".join(engine_files(node, store).values()).encode()).hexdigest()


def up_to_date_postcondition(node: str, store: StoreKind) -> Postcondition:
    """Require that the node has the engine that is shipped with the application."""
    command = shell('cat -- "$@" | sha256sum | cut -c1-64', *engine_files(node, store))
    return command_succeeds(
        _("The scaling engine files match those of the application"),
        command,
        expected_output=engine_digest(node, store),
    )


def stopped_postcondition() -> Postcondition:
    """Require that the engine is neither running nor enabled at boot."""
    command = shell('! systemctl is-active "$1" >&2 && ! systemctl is-enabled "$1" >&2', UNIT)
    return command_succeeds(_("The scaling engine is stopped and disabled"), command)


def removed_postcondition() -> Postcondition:
    """Require that none of the engine's files remain."""
    command = shell('ls -d -- "$@" 2> /dev/null; true', INSTALL_DIR, UNIT_PATH)
    return command_succeeds(_("The scaling engine files are deleted"), command, expected_output="")


@cache
def shipped_version() -> int:
    """Return the version of the shipped engine, from the second line of its script."""
    match = _VERSION_PATTERN.search(resource_text("scaling", "engine.py"))
    assert match is not None
    return int(match[1])


def parse_engine_status(node: str, result: Result, store: StoreKind) -> ScalingEngineStatus:
    """Parse the output of `status_command`. Raises UnexpectedOutput."""
    if "swarm" not in (tags := parse_tagged_lines(result)):
        raise unexpected_output_error(node, result)
    fields = {tag: values[0] for tag, values in tags.items()}
    version = fields.get("version", "0")
    swarm_state, _space, is_manager = fields["swarm"].strip().partition(" ")
    return ScalingEngineStatus(
        node,
        installed_version=int(version) if version.isdigit() else 0,
        up_to_date=fields.get("digest") == engine_digest(node, store),
        running=fields.get("active") == "active",
        is_swarm_manager=is_manager == "true",
        in_swarm=swarm_state == "active",
        has_docker_without_swarm=swarm_state == "inactive",
        missing_prerequisites=tuple(tags.get("lacks", ())),
        uses_heartbeat_user="own_user" in tags,
        store=StoreKind.CONSUL if "uses_consul" in tags else StoreKind.ETCD,
        error=fields.get("error", ""),
    )
