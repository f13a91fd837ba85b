"""Read the cluster's former configuration from a backup."""

from base64 import b64decode
from collections.abc import Iterable, Mapping
from dataclasses import replace

from nasclustergui.cluster.file_server.restore.model import RestorePoint, RestorePreview
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import parse_tagged_lines, require_tagged_lines, shell
from nasclustergui.remote.node import Node, Nodes, run_checked
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.backup.commands import REPOSITORY_TIMEOUT, RUNNER
from nasclustergui.subsystems.share.config.accounts import account_nodes
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.recovery.owners import owner_steps
from nasclustergui.subsystems.share.recovery.saved import SavedFile, SavedServer, parse_saved_server
from nasclustergui.subsystems.share.recovery.unix_accounts import READ_ACCOUNTS, parse_accounts

ACCOUNT_FILES = (SavedFile.USERS, SavedFile.GROUPS, SavedFile.PASSWORDS, SavedFile.REGISTRY, SavedFile.SMB_CONF)


def read_saved_files(nodes: Nodes, point: RestorePoint, names: Iterable[str], job: Job) -> dict[str, str]:
    """Return those of the files in /configuration that the backup has. They may contain password hashes."""
    script = load_compact_script("restore", "read_configuration.sh")
    command = shell(script, RUNNER, point.job, point.id, *names, timeout=REPOSITORY_TIMEOUT)
    result = nodes[point.node].run(replace(command, include_in_recording=False), job)
    tags = parse_tagged_lines(result)
    if not tags:
        text = _("{node} cannot read the configuration in the backup.").format(node=point.node)
        raise NasError(text, hint=_("Choose another time."), details=result.stderr[-2000:])
    entries = (line.partition(" ") for line in tags.get("file", ()))
    return {name: b64decode(content).decode(errors="replace") for name, _blank, content in entries}


def read_saved_server(samba_node: Node, files: Mapping[str, str], job: Job) -> SavedServer:
    """Parse the files. Only Samba knows all spellings of smb.conf."""
    script = load_compact_script("share", "normalize_config.sh")
    command = shell(script, stdin=files.get(SavedFile.SMB_CONF, "").encode(), timeout=90.0)
    normalized = run_checked(samba_node, replace(command, include_in_recording=False), job).stdout
    return parse_saved_server(samba_node.name, files, normalized)


def read_owner_steps(
    nodes: Nodes, state: ShareState, point: RestorePoint, files: Mapping[str, str], preview: RestorePreview, job: Job
) -> LifecycleSteps:
    """Compare the backup's accounts with those of the SMB nodes or, without any, of the node that restores."""
    if present := account_nodes(state):
        saved = read_saved_server(nodes[present[0].name], files, job)
    else:
        saved = parse_saved_server(point.node, files, normalized_smb_conf="")
        tags = require_tagged_lines(point.node, nodes[point.node].run(READ_ACCOUNTS, job))
        present = [parse_accounts(point.node, tags["user"], tags["group"])]
    return owner_steps(present, saved, preview.uids, preview.gids)
