"""A Samba of its own for the rescue, with copies of the cluster's accounts, shares and rights."""

from __future__ import annotations

import re
import shutil
from collections.abc import Collection, Iterator
from pathlib import Path

from nascluster_node import failover
from nascluster_node.commands import run_command

from nascluster_rescue import units
from nascluster_rescue.layout import MOUNT_ROOT, SAMBA, RescueError

Sections = dict[str, dict[str, str]]

_CONFIGURATION = SAMBA / "smb.conf"
_DATABASES = SAMBA / "databases"
_OWN_SETTINGS = {
    "clustering": "no",
    "private dir": str(_DATABASES),
    "state directory": str(_DATABASES),
    "cache directory": str(SAMBA / "cache"),
    "lock directory": str(SAMBA / "locks"),
    "pid directory": str(SAMBA / "locks"),
    "ncalrpc dir": str(SAMBA / "ncalrpc"),
    "machine password timeout": "0",  # The cluster would not learn a new one.
    "unix password sync": "no",
    "usershare max shares": "0",
    "load printers": "no",
}
_REGISTRY_SETTINGS = ("include", "config backend", "registry shares")
_READ_ONLY = {"read only": "yes", "write list": "", "fruit:time machine": "no"}


def start_samba(volumes: Collection[str], image_units: list[str]) -> None:
    shutil.rmtree(SAMBA, ignore_errors=True)
    for name in ("databases", "cache", "locks"):
        (SAMBA / name).mkdir(parents=True)
    _copy_databases()
    sections = rescue_sections(_read_cluster_configuration(), volumes)
    _CONFIGURATION.write_text("".join(_lines(sections)))
    options = ("--foreground", "--no-process-group", f"--configfile={_CONFIGURATION}")
    if Path("/etc/ctdb/events/legacy/49.winbind.script").exists():
        units.start_service("winbind", ("winbindd", *options), _is_winbind_ready)
    units.start_service("smbd", ("smbd", *options), units.is_listening_for_smb, needs=image_units)


def _is_winbind_ready() -> bool:
    return run_command("wbinfo", "--ping", check=False).status == 0


def _copy_databases() -> None:
    """Every node has all of CTDB's persistent databases. Their records have a header that Samba does not expect."""
    settings = Path("/etc/ctdb/ctdb.conf").read_text()
    match = re.search(r"^\s*persistent database directory\s*=\s*(.*\S)", settings, re.MULTILINE)
    directory = Path(match[1] if match else "/var/lib/ctdb/persistent")
    # The names end with the node's number. If that has ever changed, the newest file counts.
    paths = (path for path in directory.glob("*.tdb.*") if path.suffix[1:].isdigit())
    newest = {path.stem: path for path in sorted(paths, key=lambda path: path.stat().st_mtime)}
    if "secrets.tdb" not in newest:
        raise RescueError(f"Samba's databases are not in {directory}.")
    _DATABASES.chmod(0o700)
    for name, path in newest.items():
        run_command("ltdbtool", "convert", "-o0", path, _DATABASES / name)
        (_DATABASES / name).chmod(0o600)
    _DATABASES.chmod(0o755)


def _read_cluster_configuration() -> Sections:
    """Let Samba resolve the includes and the registry, which it now reads from the copy."""
    original = re.sub(r"(?im)^\s*clustering\s*=.*", "", Path("/etc/samba/smb.conf").read_text())
    _CONFIGURATION.write_text("".join(_lines({"global": _OWN_SETTINGS})) + original)
    return parse_sections(run_command("testparm", "--suppress-prompt", _CONFIGURATION).text)


def parse_sections(text: str) -> Sections:
    sections: Sections = {}
    parameters: dict[str, str] = {}
    for line in text.split("\n"):
        if line.startswith("["):
            parameters = sections.setdefault(line[1 : line.rindex("]")], {})
        elif line.startswith("\t"):
            name, _equals, value = line.partition("=")
            parameters[name.strip()] = value.strip()
    return sections


def rescue_sections(cluster: Sections, volumes: Collection[str]) -> Sections:
    """Keep the shares on the volumes with all their rules of access, and lead them to the copies."""
    original_root = f"{failover.MOUNT_ROOT}/"
    roots = tuple(f"{original_root}{volume}/" for volume in volumes)
    kept = {name: value for name, value in cluster["global"].items() if name not in _REGISTRY_SETTINGS}
    sections = {"global": kept | _OWN_SETTINGS}
    for share, parameters in cluster.items():
        if share != "global" and f"{parameters.get('path')}/".startswith(roots):
            moved = {name: value.replace(original_root, f"{MOUNT_ROOT}/") for name, value in parameters.items()}
            sections[share] = {name: moved[name] for name in moved if name not in _REGISTRY_SETTINGS} | _READ_ONLY
    return sections


def _lines(sections: Sections) -> Iterator[str]:
    for section, parameters in sections.items():
        yield f"[{section}]\n"
        yield from (f"\t{name} = {value}\n" for name, value in parameters.items())
