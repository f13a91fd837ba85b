"""Read the administrator's kubeconfig of a K3s server, and turn it into a TLS context."""

import base64
import ssl
from collections.abc import Callable, Mapping
from pathlib import PurePosixPath
from typing import Any, NamedTuple
from urllib.parse import urlsplit

import yaml

from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError, ServiceDown, UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.remote.client_certificate import load_client_certificate
from nasclustergui.remote.node import Node

KUBECONFIG = "/etc/rancher/k3s/k3s.yaml"  # With `write-kubeconfig`, K3s leaves a link here.
MAX_FILE_BYTES = 2**18
READ_TIMEOUT = 10.0  # A hung server must not use up the time of a whole reading.


class ApiAccess(NamedTuple):
    """The API server's address as seen from its node, and the TLS context with the client certificate."""

    host: str
    port: int
    context: ssl.SSLContext


def read_access(node: Node, job: Job | None) -> ApiAccess:
    """Read the node's kubeconfig, without recording it. Raises NasError or Cancelled."""

    def read_file(path: str) -> bytes:
        argv = ("head", "-c", str(MAX_FILE_BYTES), "--", path)
        command = Command(argv, timeout=READ_TIMEOUT, include_in_recording=False, read_only=True)
        result = node.run(command, job)
        if result.status:
            message = _("{path} cannot be read on {node}.").format(path=path, node=node.name)
            hint = _("Only K3s servers have this file. Check the K3s servers in the cluster settings.")
            raise ServiceDown(message, hint=hint, details=result.stderr)
        return result.stdout.encode("utf-8", "surrogateescape")

    return load_access(node.name, read_file)


def load_access(node_name: str, read_file: Callable[[str], bytes]) -> ApiAccess:
    """Load the kubeconfig's current context. Credential plugins are never run."""

    def read_pem(section: Mapping[str, str], name: str) -> bytes:
        if embedded := section.get(f"{name}-data"):
            return base64.b64decode(embedded)
        return read_file(str(PurePosixPath(KUBECONFIG).parent / section[name]))

    try:
        config = yaml.safe_load(read_file(KUBECONFIG))
        current = _named_entry(config, "context", config["current-context"])
        cluster = _named_entry(config, "cluster", current["cluster"])
        user = _named_entry(config, "user", current["user"])
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.load_verify_locations(cadata=read_pem(cluster, "certificate-authority").decode())
        load_client_certificate(context, read_pem(user, "client-certificate"), read_pem(user, "client-key"))
        url = urlsplit(cluster["server"])
        return ApiAccess(url.hostname or "127.0.0.1", url.port or 443, context)
    except (yaml.YAMLError, ssl.SSLError, LookupError, TypeError, ValueError, AttributeError, RecursionError) as error:
        message = _("{path} on {node} is not a kubeconfig with a client certificate.")
        hint = _("K3s rewrites the file when it starts.")
        # The error's text may quote the key.
        raise UnexpectedOutput(
            message.format(path=KUBECONFIG, node=node_name), hint=hint, details=type(error).__name__
        ) from None
    except OSError as error:
        raise NasError(_("A temporary file cannot be written on this workstation."), details=str(error)) from error


def _named_entry(config: Mapping[str, Any], section: str, name: str) -> Any:
    return {entry["name"]: entry[section] for entry in config[f"{section}s"]}[name]
