"""Commands that inspect, install, start and remove the scaling engine on a node."""

from hashlib import sha256

from nasclustergui.core.command import Command, Result
from nasclustergui.core.i18n import _
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.core.resources import load_script, resource_text
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.machines.files import (
    with_backups,
)
from nasclustergui.machines.programs.catalog import SCALING_ENGINE
from nasclustergui.machines.scripts import parse_tagged_lines, shell, unexpected_output_error
from nasclustergui.subsystems.scaling.model import ScalingEngineStatus

UNIT = "nascluster-scaling"
(INSTALL_DIR,) = SCALING_ENGINE.paths
UNIT_PATH = f"/etc/systemd/system/{UNIT}.service"

STATUS_SCRIPT = load_script("scaling", "status.sh")
# The unit counts as started once the store and Docker have responded; otherwise its last log line gives the reason.
START_SCRIPT = f"""systemctl daemon-reload && systemctl enable -q {UNIT} && systemctl restart {UNIT} && exit
journalctl -u {UNIT} _COMM=python3 -n 1 -o cat --no-pager -q >&2; exit 1"""

START_COMMAND = Command(("sh", "-c", START_SCRIPT), timeout=60.0)
REMOVE_COMMAND = shell(
    'rm -rf -- "$@" && systemctl daemon-reload', INSTALL_DIR, *with_backups(UNIT_PATH), f"{UNIT_PATH}.old"
)


def status_command(store: StoreKind) -> Command:
    return shell(STATUS_SCRIPT, INSTALL_DIR, UNIT_PATH, UNIT, store.value, timeout=15.0).as_side_effect_free()


def engine_files(node: str, store: StoreKind) -> dict[str, str]:
    """Return the engine's files for a node, as path → content."""
    unit = resource_text("scaling", f"{UNIT}.service").replace("%NODE%", node).replace("%STORE%", store)
    return SCALING_ENGINE.files() | {UNIT_PATH: unit}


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


def shipped_version() -> int:
    return SCALING_ENGINE.version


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
