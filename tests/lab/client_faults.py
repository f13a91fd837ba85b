"""Faults that only a client notices, and what the command line says about them."""

import json
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from typing import Any

from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.logins import cli


def dropped_port(lab: Lab, n: int, port: int, protocol: str = "tcp") -> AbstractContextManager[None]:
    return dropped_packets(lab, n, "-p", protocol, "--dport", str(port))


@contextmanager
def dropped_packets(lab: Lab, n: int, *match: str) -> Iterator[None]:
    rule = ("INPUT", *match, "-j", "DROP")
    lab.exec(n, "iptables", "-I", *rule)
    try:
        yield
    finally:
        lab.exec(n, "iptables", "-D", *rule)


@contextmanager
def hung_unit(lab: Lab, n: int, unit: str) -> Iterator[None]:
    lab.exec(n, "systemctl", "kill", "--signal=STOP", unit)
    try:
        yield
    finally:
        lab.exec(n, "systemctl", "kill", "--signal=CONT", unit)


def status_problems(lab: Lab, *severities: str) -> dict[str, dict[str, Any]]:
    """Return the problems of these severities by title, by default the warnings and the critical ones."""
    problems = CommandLine(lab).data("status")["problems"]
    return {item["title"]: item for item in problems if item["severity"] in (severities or ("warn", "critical"))}


def probe_results(lab: Lab) -> dict[str, dict[str, Any]]:
    """Return the endpoints by key."""
    _status, output, _errors = cli(lab, lab.profile_path, "probe", "--json")
    return {endpoint["key"]: endpoint for endpoint in json.loads(output)["endpoints"]}
