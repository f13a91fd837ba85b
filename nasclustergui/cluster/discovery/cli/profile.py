"""The `profile discover HOST` command: discover a cluster from one address, and print or save its profile."""

import os
from argparse import Namespace
from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

from nasclustergui.cluster.discovery.crawl import DiscoveredMachine, discover_machines, unused_node_name
from nasclustergui.cluster.discovery.findings import scan_data
from nasclustergui.cluster.discovery.new_profile import named_after_hostname
from nasclustergui.cluster.discovery.survey import (
    DiscoveryResult,
    accept_host_key,
    build_discovery_result,
    unknown_host_keys,
)
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.host_keys import confirm_host_key
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.table import print_table
from nasclustergui.console.terminal import ask_secret, error_data, print_json, print_line, print_stderr
from nasclustergui.core import profile_validation
from nasclustergui.core.errors import HostKeyUnknown, InvalidInput, NameTaken, Unreachable
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile, with_node
from nasclustergui.local import profile_edit, profiles
from nasclustergui.local.profile_toml import format_profile
from nasclustergui.local.secret_store import SecretStore, StoreOrPromptCredentials
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.remote.ssh.route import parse_destination


def discover(options: Namespace) -> Exit:
    """Run the discovery and print the result. Raises the error of HOST if it cannot be scanned."""
    file = profiles.find_profile(options.cluster) if options.cluster else None
    stored = profiles.load_profile(file) if file is not None else None
    profile, first = _starting_profile(stored, options)
    machines = _crawl_with_host_keys(profile, options.trust)
    if (corrected := _with_corrected_port(profile, machines, options.host)) is not None:
        profile = corrected
        machines = _crawl_with_host_keys(profile, options.trust)
    for machine in machines:
        if machine.node.name == first and machine.source_candidate is None and machine.error is not None:
            if isinstance(machine.error, HostKeyUnknown):
                machine.error.hint = _trust_hint([machine.error])
            raise machine.error
    if stored is None:
        profile, machines = named_after_hostname(profile, machines, options.name)
    result = build_discovery_result(profile, machines)
    if unknown := [error for _node, error in unknown_host_keys(result.machines)]:
        result = replace(result, notes=(*result.notes, _trust_hint(unknown)))
    saved = _save(result.profile, file, stored) if options.save else None
    if options.json:
        print_json(_result_data(result, saved))
    else:
        _print_result(result, saved)
    return Exit.OK


def _starting_profile(stored: Profile | None, options: Namespace) -> tuple[Profile, str]:
    """Return the profile extended by HOST and the options, and the name of HOST's node. Raises InvalidInput."""
    if stored is not None and options.name:
        raise InvalidInput(_("--name is for a new profile and cannot be used with --cluster."), field="name")
    profile = stored or Profile(options.name or "cluster", ())
    destination = parse_destination(options.host)
    for problem in profile_validation.host_errors(destination.host, "host"):
        raise problem
    node = profile.node(options.host) or next((item for item in profile.nodes if item.host == destination.host), None)
    if node is None:
        node = replace(destination, name=unused_node_name(destination.host, (item.name for item in profile.nodes)))
        profile = with_node(profile, node)
    ssh = replace(
        profile.ssh,
        identity_files=tuple(map(_absolute, options.identity)) or profile.ssh.identity_files,
        known_hosts=_absolute(options.known_hosts) or profile.ssh.known_hosts,
        config=profile.ssh.config if options.ssh_config is None else _absolute(options.ssh_config),
    )
    etcd = replace(
        profile.etcd,
        ca=_absolute(options.etcd_ca) or profile.etcd.ca,
        cert=_absolute(options.etcd_cert) or profile.etcd.cert,
        key=_absolute(options.etcd_key) or profile.etcd.key,
    )
    profile = replace(profile, ssh=ssh, etcd=etcd)
    profile_validation.validate_profile(profile)
    return profile, node.name


def _with_corrected_port(profile: Profile, machines: Sequence[DiscoveredMachine], host: str) -> Profile | None:
    """Return the profile with HOST's port, if its only node at that address is unreachable on another port."""
    destination = parse_destination(host)
    matches = [machine for machine in machines if machine.node.host == destination.host]
    if not destination.port or len(matches) != 1:
        return None
    node = matches[0].node
    if node.port == destination.port or not isinstance(matches[0].error, Unreachable):
        return None
    nodes = (replace(node, port=destination.port) if other == node else other for other in profile.nodes)
    return replace(profile, nodes=tuple(nodes))


def _absolute(path: str) -> str:
    return os.path.abspath(os.path.expanduser(path)) if path else ""


def _crawl_with_host_keys(profile: Profile, fingerprints: Sequence[str]) -> tuple[DiscoveredMachine, ...]:
    """Repeat the crawl as long as the user accepts new host keys, since each machine may lead to more."""
    credentials = StoreOrPromptCredentials(SecretStore(), ask_secret)
    already_prompted: set[str] = set()
    while True:
        nodes = SshNodes(profile, credentials)
        try:
            machines = run_without_progress("discover", partial(discover_machines, profile, nodes, credentials))
        finally:
            nodes.close()
        unknown = [(node, error) for node, error in unknown_host_keys(machines) if error.host not in already_prompted]
        already_prompted.update(error.host for _node, error in unknown)
        accepted = [(node, error) for node, error in unknown if confirm_host_key(error, fingerprints)]
        if not accepted:
            return machines
        for node, error in accepted:
            accept_host_key(profile, node, error)


def _trust_hint(errors: Sequence[HostKeyUnknown]) -> str:
    hint = _("Compare each fingerprint with the one shown on the machine itself, then add: {options}")
    return hint.format(options=" ".join(f"--trust {error.fingerprint}" for error in errors))


def _save(profile: Profile, file: Path | None, stored: Profile | None) -> Path:
    """Extend the profile that --cluster names, or save a new one. Raises InvalidInput."""
    if file is None:
        if any(item.profile is not None and item.profile.name == profile.name for item in profiles.list_profiles()):
            text = _("A profile named “{name}” already exists.").format(name=profile.name)
            raise NameTaken(text, field="name", hint=_("Extend it with --cluster, or choose another name with --name."))
        return profiles.save_profile(profile)

    def extend(current: Profile) -> Profile:
        if current != stored:
            raise InvalidInput(
                _("{file} has been changed in the meantime.").format(file=file), hint=_("Run the command again.")
            )
        return profile

    profile_edit.edit_profile_file(file, extend)
    return file


def _result_data(result: DiscoveryResult, saved: Path | None) -> dict[str, Any]:
    """Return the result as JSON data. The field names are stable."""
    profile = result.profile
    nodes = [
        {
            "name": machine.node.name,
            "host": machine.node.host,
            "found_by": machine.source_candidate.found_by_service if machine.source_candidate else None,
            "in_profile": machine.node in profile.nodes,
            "reachable": machine.error is None,
            "failure": error_data(machine.error) if machine.error else None,
            **scan_data(None if machine.error else machine.daemon_scan),
            "settings": [
                {"service": service, "name": name, "value": value}
                for service, detection in machine.detections.items()
                for name, value in detection.settings.items()
            ],
        }
        for machine in result.machines
    ]
    return {
        "cluster": profile.name,
        "nodes": nodes,
        "services": [{"service": item.id, "name": item.name, "nodes": names} for item, names in result.services()],
        "balancers": list(profile.balancers),
        "etcd_endpoints": list(profile.etcd.endpoints),
        "notes": list(result.notes),
        "profile": format_profile(profile),
        "file": str(saved) if saved else None,
    }


def _print_result(result: DiscoveryResult, saved: Path | None) -> None:
    services = result.services()
    rows = [(_("Node"), _("Address"), _("Services"))]
    for machine in result.machines:
        running = ", ".join(service.name for service, nodes in services if machine.node.name in nodes)
        summary = _("not scanned") if machine.error else running or _("no cluster service")
        rows.append((machine.node.name, machine.node.host, summary))
    print_table(rows)
    print_line()
    for text in result.notes:
        print_line(f"- {text}")
    if result.notes:
        print_line()
    print_line(format_profile(result.profile).removesuffix("\n"), keep_nbsp=True)
    if saved is not None:
        print_stderr(_("Saved as {file}.").format(file=saved))
    else:
        print_stderr(_("Nothing was saved. Add --save to keep this profile."))
