"""Runs the health checks of services that are registered in etcd, which has no checks of its own.

As a program, it reads a JSON list of registrations and prints the result of `check_all`.

Written by NAS Cluster GUI; changes are lost at its next update.
"""

from __future__ import annotations

import http.client
import json
import socket
import ssl
import sys
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from http import HTTPStatus
from typing import Any

MAX_TIMEOUT = 10  # seconds
PARALLEL_CHECKS = 100


def failure_of(registration: Mapping[str, Any]) -> str:
    """Return why the instance fails its check, or "" if it passes or has none."""
    check = registration.get("check")
    if check is None:
        return ""
    host = registration["address"]
    port = registration["port"]
    try:
        timeout = min(check.get("timeout_seconds", 5), MAX_TIMEOUT)
        if check.get("protocol", "tcp") == "tcp":
            socket.create_connection((host, port), timeout).close()
            return ""
        with closing(_http_connection(host, port, timeout, check)) as connection:
            connection.request("GET", check.get("path", "/"))
            status = connection.getresponse().status
    except (OSError, ValueError, TypeError, AttributeError, OverflowError, http.client.HTTPException) as error:
        return str(error) or type(error).__name__
    return "" if HTTPStatus.OK <= status < HTTPStatus.BAD_REQUEST else f"HTTP {status}"


def _http_connection(host: str, port: int, timeout: float, check: Mapping[str, Any]) -> http.client.HTTPConnection:
    if check["protocol"] == "http":
        return http.client.HTTPConnection(host, port, timeout=timeout)
    context = ssl.create_default_context()
    if check.get("tls_skip_verify"):
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
    return http.client.HTTPSConnection(host, port, timeout=timeout, context=context)


def check_all(registrations: Sequence[Mapping[str, Any]]) -> list[str]:
    with ThreadPoolExecutor(PARALLEL_CHECKS) as pool:
        return list(pool.map(failure_of, registrations))


if __name__ == "__main__":
    json.dump(check_all(json.load(sys.stdin)), sys.stdout)
