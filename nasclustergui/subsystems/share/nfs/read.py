"""Ask the NFS servers on the share nodes what they serve."""

import json
import re
from base64 import b64decode
from collections.abc import Iterable, Mapping
from dataclasses import replace
from functools import partial

from nasclustergui.core.codec import from_json_data
from nasclustergui.core.command import Result
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.resources import load_compact_script, resource_text
from nasclustergui.machines.scripts import require_tagged_lines, shell, unexpected_output_error
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.share.model.nfs import NfsConfig, NfsServer, NfsState, UnmanagedExport, VolumeServer
from nasclustergui.subsystems.share.nfs.config import CONFIG_FILE, EVENT_SCRIPT, edited_exports, parse_config
from nasclustergui.subsystems.share.nfs.syntax import find_syntax_error
from nasclustergui.subsystems.share.nfs.unmanaged import unlisted_exports

_QUERIES = 4  # That read.sh makes in a row
_PSEUDO_ROOT = (0, "/")  # The ID and the path. A real directory may have that ID too.


def read_nfs(nodes: Iterable[Node], previous: NfsState, job: Job, timeout: float) -> NfsState:
    """Read all nodes. One that fails keeps its configuration from `previous`."""
    results = gather_outcomes({node.name: partial(read_server, node, timeout=timeout) for node in nodes}, job)
    servers = (
        NfsServer(name, error=str(result), config=previous.server(name).config)
        if isinstance(result, NasError)
        else result
        for name, result in results.items()
    )
    return NfsState(tuple(servers))


def read_server(node: Node, job: Job, timeout: float = 15.0) -> NfsServer:
    script = load_compact_script("share", "nfs/read.sh")
    export_reader = resource_text("share", "nfs/configured_exports.py")
    command = shell(script, CONFIG_FILE, f"{timeout:g}", EVENT_SCRIPT, export_reader, timeout=_QUERIES * timeout)
    return parse_server(node.name, node.run(replace(command, include_in_recording=False, read_only=True), job))


def parse_server(node: str, result: Result) -> NfsServer:
    """Parse the output of resources/share/nfs/read.sh. Raises UnexpectedOutput."""
    tags = require_tagged_lines(node, result)
    try:
        text = b64decode(tags.get("config", [""])[0]).decode(errors="replace")
        entries = json.loads(tags["served"][0])["data"][1] if "served" in tags else []
        served = {int(entry[0]): str(entry[1]) for entry in entries if tuple(entry[:2]) != _PSEUDO_ROOT}
        unlisted = list(unlisted_exports(tags, served))
        restarts = int(tags.get("NRestarts", ["0"])[0])
        unavailable_ids = tuple(map(int, tags.get("unavailable", ())))
        replaced_ids = tuple(map(int, tags.get("replaced", ())))
        volume_servers = tuple(from_json_data(VolumeServer, json.loads(line)) for line in tags.get("volume", ()))
    except (ValueError, LookupError, TypeError) as error:
        raise unexpected_output_error(node, result) from error
    config = parse_config(node, text) if text else None
    edited_ids = {export.path: export.id for export in edited_exports(config, text)} if config else {}
    served = {edited_ids.get(path, export_id): path for export_id, path in served.items()}  # The edit may be the ID.
    own_ids = {export.id for export in config.all_exports} if config else set()
    probe_ids = {export.id for export in config.probe_exports} if config else set()
    foreign = [UnmanagedExport(path) for export_id, path in served.items() if export_id not in own_ids]
    foreign += unlisted
    clients = {peer.rpartition(":")[0].strip("[]").removeprefix("::ffff:") for peer in tags.get("client", ())}
    return NfsServer(
        node=node,
        config=config,
        config_text=text,
        syntax_error_line=find_syntax_error(text),
        starts_at_boot=_is_ready_for_boot(tags, config),
        responds="responds" in tags,
        in_grace="grace" in tags,
        restarts=restarts,
        loaded_export_ids=tuple(sorted(served)),
        unavailable_export_ids=unavailable_ids,
        replaced_dir_export_ids=tuple(export_id for export_id in replaced_ids if export_id not in probe_ids),
        edited_export_ids=tuple(edited_ids.values()),
        has_mount_service="no_mount_service" not in tags,
        caching_volumes=tuple(tags.get("caching_volume", ())),
        has_failed_unmanaged_server="foreign_config" in tags and tags.get("ActiveState") == ["failed"],
        has_unmanaged_server="kernel_server" in tags or "foreign_config" in tags or bool(foreign and not config),
        has_unmanaged_nfs3="nfs3" in tags,
        unmanaged_exports=(*foreign, *_parse_kernel_exports(tags.get("kernel_export", ()))),
        clients=tuple(sorted(clients - {"127.0.0.1"})),
        listens_on_all_addresses=not {"*:2049", "0.0.0.0:2049"}.isdisjoint(tags.get("listener", ())),
        volume_servers=volume_servers,
        can_serve_volumes="no_volume_server" not in tags,
    )


def _is_ready_for_boot(tags: Mapping[str, list[str]], config: NfsConfig | None) -> bool:
    if config and not config.has_node_servers:  # The package's server would take the port of a volume.
        return tags.get("UnitFileState") == ["masked"]
    return tags.get("UnitFileState") == ["enabled"] and "event_script_disabled" not in tags


def _parse_kernel_exports(lines: Iterable[str]) -> list[UnmanagedExport]:
    """Parse /var/lib/nfs/etab, which has a line "PATH<tab>CLIENT(OPTIONS)" for each client."""
    clients: dict[str, list[str]] = {}
    for line in lines:
        escaped_path, _tab, client = line.partition("\t")
        path = re.sub(r"\\([0-7]{3})", lambda match: chr(int(match[1], 8)), escaped_path)
        clients.setdefault(path, []).append(client.partition("(")[0])
    return [UnmanagedExport(path, in_kernel=True, clients=tuple(names)) for path, names in clients.items()]
