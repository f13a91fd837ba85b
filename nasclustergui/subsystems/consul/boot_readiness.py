"""Check whether a running agent would start and rejoin with the unit and the files that are now on its disk."""

import shlex
from collections.abc import Iterator, Mapping
from pathlib import PurePosixPath

from nasclustergui.core.i18n import _
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.resources import resource_text
from nasclustergui.machines.certificates import find_certificate_problem
from nasclustergui.machines.daemons.read import read_daemons
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.machines.unit_files import ServiceStartConfig, read_service_start_config
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.consul.agent_config import all_tls_files, config_paths, parse_flags, read_settings
from nasclustergui.subsystems.consul.recovery.server_metadata import read_metadata_file


def check_next_start(node: Node, job: Job, *, must_join: bool) -> Iterator[FailureEffect]:
    """Check the agent that a systemd unit starts directly. `must_join` is False for the only server."""
    for daemon in read_daemons(node, job).daemons_of("consul"):
        if not daemon.unit or daemon.in_container:
            continue
        start = read_service_start_config(node, daemon.unit, job)
        if start.argv[1:2] != ["agent"] or PurePosixPath(start.argv[0]).name != "consul":
            continue
        settings = read_settings(node, daemon.pid, start.argv, job)
        faults = list(_file_faults(node, daemon.pid, start, settings, job))
        if must_join and not faults and not would_rejoin(start, settings):
            faults.append(_("The agent leaves the cluster when it stops, and has no retry_join."))
        title = _("Consul on {node} would not rejoin its cluster").format(node=node.name)
        yield from (FailureEffect(Harm.OUTAGE, title, fault, _("Fix this before the reboot.")) for fault in faults)


def would_rejoin(start: ServiceStartConfig, settings: Mapping[str, str]) -> bool:
    """An agent remembers its peers unless it leaves gracefully, which by default only a client does."""
    if "join" in settings or settings.get("rejoin_after_leave") == "true":
        return True
    if start.setting("ExecStartPost"):  # That may join it.
        return True
    if "leave" in start.setting("ExecStop").split():
        return False
    is_server = settings.get("server") == "true"
    if start.setting("KillSignal") in ("SIGINT", "INT", "2"):
        return settings.get("skip_leave_on_interrupt", "true" if is_server else "false") == "true"
    return settings.get("leave_on_terminate", "false" if is_server else "true") == "false"


def _file_faults(
    node: Node, pid: int, start: ServiceStartConfig, settings: Mapping[str, str], job: Job
) -> Iterator[str]:
    for file in start.missing_files:
        yield _("{file} on {node} is missing or empty.").format(file=file, node=node.name)
    program = start.argv[0]
    flags = dict(parse_flags(start.argv))
    arguments = config_paths(start.argv)
    if arguments and "config-format" in flags:
        arguments.insert(0, f"-config-format={flags['config-format']}")
    script = resource_text("consul", "next_start.sh").with_prelude(resource_text("reboot", "erased.sh"))
    tls_files = all_tls_files(settings)
    tls_paths = "\n".join(dict.fromkeys(path for files in tls_files for path in files if path))
    agent = (str(pid), settings.get("data_dir", ""), tls_paths, program)
    command = shell(script, *agent, *arguments).as_side_effect_free()
    tags = require_tagged_lines(node.name, node.run(command, job))
    if "no_program" in tags:
        yield _("{program} cannot be run.").format(program=program)
    # "consul validate" cannot be given the other flags, which may supply what the files lack.
    if "unreadable" in tags or ("invalid" in tags and all(name.startswith("config-") for name in flags)):
        text = _("The agent would reject its configuration. To see why, run “{command}” as the agent's user.")
        yield text.format(command=shlex.join(("consul", "validate", *arguments)))
    for file in tags.get("damaged", ()):
        yield _("{file} is damaged, or the agent's user cannot access it.").format(file=file)
    if "peers" in tags:
        yield _("{file} would replace the server's Raft configuration.").format(file=tags["peers"][0])
    metadata = read_metadata_file(node, start, settings, job)
    if metadata and metadata.prevents_start:
        text = _("{file} is too old or damaged. Check that the server can write to its disk, and delete this file.")
        yield text.format(file=metadata.path)
    if "volatile" in tags or flags.get("dev") == "true":
        yield _("The agent keeps its data only in memory.")
    for path in tags.get("erased", ()):
        yield _("{path} is deleted at boot by systemd-tmpfiles, so its data would be lost.").format(path=path)
    if "unusable" in tags:
        text = _("{file} on {node} is missing or empty, or the agent's user cannot read it.")
        yield from (text.format(file=file, node=node.name) for file in tags["unusable"])
        return
    for certificate, key in dict.fromkeys((files.certificate, files.key) for files in tls_files):
        has_absolute_paths = certificate.startswith("/") and key.startswith("/")
        if has_absolute_paths and (fault := find_certificate_problem(node, job, certificate=certificate, key=key)):
            yield fault
