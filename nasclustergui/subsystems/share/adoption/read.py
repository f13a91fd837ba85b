"""Read the configuration files of Samba and of the NFS servers. Nothing is changed."""

import json
from dataclasses import replace
from functools import partial

from nasclustergui.core.command import Command, Result, check_result
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.resources import load_script, resource_text
from nasclustergui.machines.scripts import run_tagged_script, unexpected_output_error
from nasclustergui.remote.node import Node, Nodes
from nasclustergui.subsystems.share.adoption.commands import smb_conf_command
from nasclustergui.subsystems.share.adoption.model import NfsFiles, SambaFiles
from nasclustergui.subsystems.share.guards import require_all_members
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.facts import read_node_facts


def read_samba_files(nodes: Nodes, state: ShareState, job: Job) -> tuple[SambaFiles, ...]:
    readers = {node.name: partial(_read_samba_node, nodes[node.name]) for node in require_all_members(state)}
    return tuple(gather_or_raise(readers, job).values())


def _run_checked(node: Node, command: Command, job: Job) -> Result:
    result = node.run(command, job)
    return check_result(node.name, command, result)


def _read_samba_node(node: Node, job: Job) -> SambaFiles:
    files = _run_checked(node, smb_conf_command("files"), job)
    digest = _run_checked(node, smb_conf_command("digest"), job).stdout.strip()
    try:
        return SambaFiles(node.name, json.loads(files.stdout), digest)
    except ValueError as error:
        raise unexpected_output_error(node.name, replace(files, stdout="")) from error  # It may hold secrets.


def read_nfs_files(nodes: Nodes, state: ShareState, job: Job) -> tuple[NfsFiles, ...]:
    readers = {node.name: partial(_read_nfs_node, nodes[node.name]) for node in require_all_members(state)}
    return tuple(gather_or_raise(readers, job).values())


def _read_nfs_node(node: Node, job: Job) -> NfsFiles:
    script = load_script("share", "adoption", "nfs_facts.sh")
    tags = run_tagged_script(node, job, script, resource_text("share", "nfs", "configured_exports.py"))
    return NfsFiles(
        setup=read_node_facts(node, job),
        ganesha_tokens=tuple(tags.get("token", ())),
        kernel_exports="\n".join(tags.get("exports", ())),
        is_ganesha_running="running" in tags,
        controllers=tuple(tags.get("controller", ())),
    )
