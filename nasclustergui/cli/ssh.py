"""The commands `profile route`, which works like `ssh -G`, and `profile trust`, which accepts host keys."""

from argparse import Namespace
from functools import partial

from nasclustergui.console.exit_codes import Exit, exit_code
from nasclustergui.console.host_keys import confirm_changed_host_key, confirm_host_key
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.terminal import (
    ask_secret,
    error_data,
    print_error,
    print_json,
    print_line,
    print_stderr,
)
from nasclustergui.core.errors import HostKeyChanged, HostKeyUnknown, LoginRefused, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.core.profile_validation import host_errors
from nasclustergui.local import profiles
from nasclustergui.local.profiles import selected_profile_file
from nasclustergui.local.secret_store import SecretStore, StoreOrPromptCredentials
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.remote.ssh.route import Route, SshConfig, parse_destination
from nasclustergui.remote.ssh.route_text import route_data, route_lines


def route(options: Namespace) -> Exit:
    """Print the route of each host. An error for one host does not affect the others."""
    profile = _load_profile(options.cluster)
    config = SshConfig(profile.ssh)
    tasks = {host: partial(_resolve_route, config, _node_for_host(profile, host)) for host in options.hosts}
    routes = run_without_progress("route", partial(gather_outcomes, tasks))
    if options.json:
        print_json(
            {
                host: route_data(host_route) if isinstance(host_route, Route) else error_data(host_route)
                for host, host_route in routes.items()
            }
        )
    for host, host_route in routes.items():
        if not options.json:
            _print_route(host, host_route)
        elif isinstance(host_route, Route):
            for remark in host_route.config_warnings:
                print_stderr(remark)
    return max(
        (exit_code(host_route) for host_route in routes.values() if isinstance(host_route, NasError)), default=Exit.OK
    )


def _load_profile(name: str) -> Profile:
    """Return the named profile, else the only stored one, else an empty one."""
    if name:
        return profiles.load_profile(profiles.find_profile(name))
    usable = [stored.profile for stored in profiles.list_profiles() if stored.profile]
    return usable[0] if len(usable) == 1 else Profile("", ())


def _node_for_host(profile: Profile, host: str) -> NodeProfile:
    known = profile.node(host) or next((node for node in profile.nodes if node.host == host), None)
    return known or parse_destination(host)


def _resolve_route(config: SshConfig, node: NodeProfile, _job: Job) -> Route:
    for problem in host_errors(node.host, "host"):
        raise problem
    return config.route(node)


def _print_route(host: str, host_route: Route | NasError) -> None:
    if isinstance(host_route, NasError):
        print_error(host_route)
        return
    print_line(host)
    for line in route_lines(host_route):
        print_line(f"  {line}")


def trust(options: Namespace) -> Exit:
    """Connect to every node until no new keys appear. An accepted jump host may reveal more unknown keys."""
    nodes = SshNodes(
        profiles.load_profile(selected_profile_file(options.cluster)),
        StoreOrPromptCredentials(SecretStore(), ask_secret),
    )
    decided: set[str] = set()
    try:
        while True:
            tasks = {name: partial(_check_host_key, nodes, name) for name in nodes}
            results = run_without_progress("trust", partial(gather_outcomes, tasks))
            new = {
                error.host: error
                for error in results.values()
                if isinstance(error, HostKeyUnknown | HostKeyChanged) and error.key_base64 and error.host not in decided
            }
            if not new:
                break
            decided.update(new)
            for error in new.values():
                if isinstance(error, HostKeyUnknown):
                    if confirm_host_key(error, options.fingerprints):
                        nodes.accept_host_key(error)
                elif confirm_changed_host_key(error, options.fingerprints):
                    nodes.replace_host_key(error)
                    print_stderr(_("The host key of {machine} was replaced.").format(machine=error.machine_label))
    finally:
        nodes.close()
    if options.json:
        print_json({name: error_data(e) if isinstance(e, NasError) else {"known": True} for name, e in results.items()})
    else:
        for name, result in results.items():
            print_line(
                str(result) if isinstance(result, NasError) else _("{node}: host key is known").format(node=name)
            )
    return max((exit_code(result) for result in results.values() if isinstance(result, NasError)), default=Exit.OK)


def _check_host_key(nodes: SshNodes, name: str, _job: Job) -> str:
    """Connect once, and raise any error that prevents checking the node's key.

    A login that the node itself rejects is ignored, because its host key has been verified by then.
    """
    try:
        nodes.connect_separately(name).drop()
    except LoginRefused as error:
        if error.jump_host:
            raise
    return name
