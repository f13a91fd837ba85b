"""Enumerate and run the commands of the command line that only read, with the names of the demo's objects."""

import argparse
import io
import shlex
from collections.abc import Iterator
from contextlib import redirect_stderr, redirect_stdout

from nasclustergui.__main__ import main
from nasclustergui.cli.arguments import build_parser

# The arguments of each command, by the beginning of its name. The longest match counts.
ARGUMENTS = {
    "backup": "office",
    "balancer": "api",
    "balancer vip": "office",
    "ceph fs": "files",
    "ceph fs key": "renders",
    "ceph image": "vms/debian-base",
    "ceph pool": "vms",
    "ceph s3": "scanner",
    "ceph s3 bucket": "inbox",
    "ceph s3 rule": "inbox",
    "docker container": "nas4/label-printer",
    "docker logs": "thumbnails",
    "docker network": "intranet_inside",
    "docker node": "nas1",
    "docker secret": "intranet_database_password",
    "docker service": "thumbnails",
    "docker stack": "intranet",
    "docker volume": "nas1/intranet_tables",
    "drbd": "mail",
    "etcd": "/cluster/config/smb/workgroup",
    "etcd role": "intranet",
    "etcd user": "wiki",
    "gluster peer": "nas2",
    "gluster snapshot": "weekly",
    "gluster volume": "projects",
    "k3s": "deployment/portal",
    "monitoring rule": "cpu",
    "node": "nas1",
    "restore list": "town-hall --volume projects",
    "restore points": "--volume projects",
    "restore versions": "town-hall/budget.ods --volume projects",
    "scaling": "thumbnails",
    "share": "town-hall",
    "share group": "planners",
    "share nfs": "website",
    "share permissions explain": "town-hall --user ben",
    "share user": "anna",
    "usage": "town-hall --last",
}
_ALWAYS_WITH_ARGUMENTS = ("docker logs", "restore")
# Commands that can also change something
_READING_FORMS = (
    "drift",
    "gluster volume heal projects info",
    "gluster volume quota projects list",
    "gluster volume profile projects info",
    "gluster volume verify projects status",
)
# They work on this workstation's files, open connections, or wait.
_NOT_FOR_RECORDINGS = (
    "audit",
    "backup recovery-sheet",
    "balancer config check",
    "ceph s3 connection",
    "certificates list",
    "completion",
    "consul kv",
    "consul login",
    "consul snapshot",
    "docker container shell",
    "docker stack diff",
    "drbd check",
    "drbd wait",
    "etcd export",
    "etcd lease keep-alive",
    "help",
    "incident",
    "logs search",
    "k3s diff",
    "monitoring dashboards",
    "monitoring grafana",
    "monitoring query",
    "monitoring report show",
    "node add",
    "node preflight",
    "node program",
    "profile",
    "scaling preview",
    "store",
)
_WAITING_OR_CONNECTING_VERBS = ("connect", "disconnect", "elect", "lock", "observe", "test-connection", "watch")
# The demo has no such object.
_WITHOUT_EXAMPLE = (
    "docker config show",
    "drbd split-brain",
    "etcd compare",
    "monitoring receiver show",
    "monitoring silence show",
    "share domain search",
    "share import",
)


def read_commands() -> Iterator[str]:
    """Yield each command that has no options for changes, with its arguments."""
    for name, parser in _commands(build_parser()):
        is_skipped = _starts_with(name, (*_NOT_FOR_RECORDINGS, *_WITHOUT_EXAMPLE))
        if is_skipped or name.split()[-1] in _WAITING_OR_CONNECTING_VERBS or "--yes" in parser._option_string_actions:
            continue
        if any(action.required for action in parser._actions) or _starts_with(name, _ALWAYS_WITH_ARGUMENTS):
            matches = (prefix for prefix in ARGUMENTS if _starts_with(name, (prefix,)))
            yield f"{name} {ARGUMENTS.get(max(matches, key=len, default=''), '')}"
        else:
            yield name
    yield from _READING_FORMS


def _starts_with(name: str, prefixes: tuple[str, ...]) -> bool:
    return any(f"{name} ".startswith(f"{prefix} ") for prefix in prefixes)


def _commands(parser: argparse.ArgumentParser, name: str = "") -> Iterator[tuple[str, argparse.ArgumentParser]]:
    """Yield the commands that the help lists, without their aliases."""
    groups = [action for action in parser._actions if isinstance(action, argparse._SubParsersAction)]
    if not groups:
        yield name, parser
    for group in groups:
        for listed in group._choices_actions:
            if listed.help != argparse.SUPPRESS:
                yield from _commands(group.choices[listed.dest], f"{name} {listed.dest}".strip())


def run_command(line: str) -> tuple[int, str]:
    """Run a command in this process, and return its exit status and everything that it printed."""
    printed = io.BytesIO()
    output = io.TextIOWrapper(printed, encoding="utf-8", write_through=True)
    with redirect_stdout(output), redirect_stderr(output):
        try:
            status = main(shlex.split(line))
        except SystemExit as stopped:
            status = int(stopped.code or 0)
    return status, printed.getvalue().decode(errors="replace")
