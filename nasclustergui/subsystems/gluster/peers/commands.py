"""Commands that run directly on a node: read its configuration, test name resolution and port 24007, repair it."""

import re

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UnitVerb, unit_command
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.peers.model import NodeConfig, VolumeConfig

GLUSTERD_PORT = "24007"  # glusterd's management port
GLUSTERD_DIR = "/var/lib/glusterd"
# The state that a peer receives from the pool again. Hooks, groups and geo-replication keys are local and are kept.
POOL_STATE_ENTRIES = "vols peers snaps options missed_snaps_list bitd quotad scrub glustershd nfs ss_brick"

SURVEY_SCRIPT = load_script("gluster", "peer_config.sh")

REACHABILITY_SCRIPT = load_script("gluster", "peer_reachability.sh")

# Resolves each of the names. See `parse_resolved_names`.
RESOLVE_NAMES_SCRIPT = r"""for name do
  echo "@name $name $(getent ahosts "$name" | awk 'NR == 1 {print $1}')"
done
"""

START_GLUSTERD_SCRIPT = load_script("gluster", "start_glusterd.sh")
# Backs up glusterd's directory to $1, which must not exist.
BACKUP_CONFIG_SCRIPT = """[ ! -e "$1" ] || { echo "$1 exists already" >&2; exit 1; }
cp -a /var/lib/glusterd "$1" && echo "copied to $1"
"""
# Deletes the entries $2… of glusterd's directory, provided that $1 is a backup of it.
CLEAR_CONFIG_SCRIPT = """backup=$1; shift
[ -s "$backup/glusterd.info" ] || { echo "there is no copy in $backup" >&2; exit 1; }
cd /var/lib/glusterd || exit 1
for part do rm -rf "./$part" || exit 1; done
"""
# Replaces the contents of glusterd's directory with the backup $1.
RESTORE_CONFIG_SCRIPT = """[ -s "$1/glusterd.info" ] || { echo "there is no copy in $1" >&2; exit 1; }
cd /var/lib/glusterd || exit 1
find . -mindepth 1 -maxdepth 1 -exec rm -rf {} + && cp -a "$1/." .
"""


STOP_GLUSTERD = unit_command(UnitVerb.STOP, "glusterd", timeout=60.0)  # Debian's unit also stops the bricks
START_GLUSTERD = shell(START_GLUSTERD_SCRIPT, timeout=60.0)  # resets the start limit, and waits until glusterd responds
# glusterd's unit allows only six starts per hour. Beyond that, a restart would only stop it.
RESET_START_LIMIT = unit_command(UnitVerb.RESET_FAILED, "glusterd", timeout=20.0)
# systemd waits 90 seconds before it kills a hung glusterd.
RESTART_GLUSTERD = unit_command(UnitVerb.RESTART, "glusterd", timeout=180.0)


def node_config_command() -> Command:
    """Return the command that reads the node's stored configuration, without a lock or glusterd. See
    `parse_node_config`.
    """
    return shell(SURVEY_SCRIPT, timeout=10.0)


def local_probe_command(host: str) -> Command:
    """Return a `peer probe` that always runs on the given node: a cleared peer must itself ask to rejoin."""
    return Command(("env", "gluster", "--mode=script", "--timeout=60", "peer", "probe", host), timeout=64.0)


def parse_node_config(node: str, result: Result) -> NodeConfig:
    """Parse the output of `node_config_command`. Raises UnexpectedOutput if it is truncated."""
    if result.status or not result.stdout.rstrip().endswith("@end"):
        text = _("{node}: cannot read the stored configuration").format(node=node)
        raise UnexpectedOutput(text, details=result.stderr[:2000])
    head, *parts = re.split(r"^@volume (.*)\n", result.stdout, flags=re.MULTILINE)
    tags = _parse_tags(head)
    first = {key: values[0] for key, values in tags.items()}
    version = first.get("version", "").split()
    return NodeConfig(
        node,
        uuid=first.get("uuid", ""),
        op_version=first.get("op-version", ""),
        version=version[1] if len(version) > 1 and version[0] == "glusterfs" else "",
        glusterd_active_state=first.get("active", ""),
        hostname=first.get("hostname", ""),
        peers=tuple(tags.get("peer", ())),
        volumes={name: _parse_volume(name, block) for name, block in zip(parts[::2], parts[1::2], strict=True)},
    )


def _parse_volume(name: str, block: str) -> VolumeConfig:
    lines = dict(line.split("=", 1) for line in block.splitlines() if not line.startswith("@") and "=" in line)
    tags = {key: " ".join(values).strip() for key, values in _parse_tags(block).items()}
    quota = tags.get("quota", "")
    if quota == "cksum=0 version=0":  # no limits: glusterd writes this at start-up, and the file is missing until then
        quota = ""
    return VolumeConfig(
        name=name,
        version=lines.get("version", ""),
        checksum=tags.get("cksum", ""),
        quota_checksum=quota,
        settings=lines,
    )


def parse_reachability(result: Result) -> tuple[tuple[str, ...], bool | None]:
    """Return the name's addresses (empty if it doesn't resolve) and whether the port is open (None if unknown)."""
    tags = _parse_tags(result.stdout)
    port = {"open": True, "closed": False}.get(next(iter(tags.get("port", ())), ""))
    return tuple(tags.get("address", ())), port


def parse_resolved_names(result: Result) -> dict[str, str]:
    """Return the address of each name, or "" if it doesn't resolve."""
    pairs = (line.split() for line in _parse_tags(result.stdout).get("name", ()))
    return {pair[0]: pair[1] if len(pair) > 1 else "" for pair in pairs if pair}


def _parse_tags(text: str) -> dict[str, list[str]]:
    """Parse "@TAG VALUE" lines into lists of values by tag."""
    pairs = (line[1:].partition(" ") for line in text.splitlines() if line.startswith("@"))
    return group_by_key((tag, value.strip()) for tag, _blank, value in pairs)
