"""Read when the certificates of etcd and of the profile expire."""

import threading
import time
from collections.abc import Callable
from functools import partial
from typing import NamedTuple

from nasclustergui.core.errors import Cancelled, NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.local.certificates import Certificate
from nasclustergui.remote.etcd.certs import (
    endpoint_states,
    fetch_served_certificate,
    own_files,
)
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.etcd.certificates.model import CertificateInventory, CertificateUse
from nasclustergui.subsystems.etcd.certificates.read import read_node_files

EXPIRY_CHECK_INTERVAL = 3600.0
MAX_RETRY_DELAY = 300.0
FIRST_RETRY_DELAY = 15.0  # It doubles with each further failure, since etcd logs every probe.
ExpiryTimes = tuple[tuple[str, float], ...]


class ExpiryReading(NamedTuple):
    """`is_complete` is False if a node or an endpoint could not be read."""

    times: ExpiryTimes
    is_complete: bool = True


def read_expiry_times(client: EtcdClient, nodes: Nodes, job: Job, *, probe_all: bool) -> ExpiryReading:
    """Return (endpoint URL or file, expiry as Unix time) for each readable certificate, without its copies on nodes.

    It takes one command per node. etcd logs every probe as a rejected connection, so without `probe_all` an endpoint
    is probed only if no node has reported its certificate. Raises InvalidInput if a file in the profile is unusable.
    """
    if not any(endpoint.tls for endpoint in client.endpoints):
        return ExpiryReading(())
    inventory = read_node_files(nodes, job)
    if probe_all:
        found = {source.url: source.certificate for source in endpoint_states(client)}
    else:
        found = _endpoint_certificates(client, nodes, inventory, job)
    is_complete = not inventory.errors_by_node and all(found.get(each.url) for each in client.endpoints if each.tls)
    found |= {file.path: file.certificate for file in own_files(client)}
    certificates = {owner: certificate for owner, certificate in found.items() if certificate is not None}
    for file in inventory.files:
        if file.use is CertificateUse.GLUSTER:  # That subsystem reports it.
            continue
        listed = {(certificate.public_key, certificate.not_after) for certificate in certificates.values()}
        if file.certificate and (file.certificate.public_key, file.certificate.not_after) not in listed:
            certificates[f"{file.node}:{file.path}"] = file.certificate
    times = tuple((owner, certificate.not_after) for owner, certificate in certificates.items())
    return ExpiryReading(times, is_complete)


def _endpoint_certificates(
    client: EtcdClient, nodes: Nodes, inventory: CertificateInventory, job: Job
) -> dict[str, Certificate | None]:
    by_node = {file.node: file.certificate for file in inventory.files if file.use is CertificateUse.MEMBER}
    by_url = {member.client_url: by_node.get(member.node) for member in inventory.members}
    offline_hosts = {nodes[name].host for name in nodes if name not in nodes.online_names()}

    def read(url: str, _job: Job) -> Certificate | None:
        return by_url.get(url) or fetch_served_certificate(url)

    urls = [endpoint.url for endpoint in client.endpoints if endpoint.tls and endpoint.host not in offline_hosts]
    results = gather_outcomes({url: partial(read, url) for url in urls}, job)
    return {url: result for url, result in results.items() if isinstance(result, Certificate)}


class CertificateExpiryCache:
    """A cache of certificate expiry times that refreshes hourly in a background thread, so calls never block.

    A reading that fails or is incomplete is repeated sooner.
    """

    def __init__(self, read: Callable[[], ExpiryReading], clock: Callable[[], float] = time.monotonic) -> None:
        self._read = read
        self._clock = clock
        self._expiry_times: ExpiryTimes = ()
        self._next_check = 0.0
        self._retry_delay = FIRST_RETRY_DELAY
        self._thread: threading.Thread | None = None

    def __call__(self) -> ExpiryTimes:
        """Return the cached expiry times, which are empty until the first check has finished."""
        idle = self._thread is None or not self._thread.is_alive()
        if idle and (not self._next_check or self._clock() >= self._next_check):
            self._next_check = self._clock() + EXPIRY_CHECK_INTERVAL
            self._thread = threading.Thread(target=self._run, name="etcd-certificates", daemon=True)
            self._thread.start()
        return self._expiry_times

    def expire(self) -> None:
        """Check again at the next call."""
        self._next_check = 0.0

    def _run(self) -> None:
        try:
            self._expiry_times, is_complete = self._read()
        except NasError, Cancelled:  # The regular read of etcd reports the error.
            is_complete = False
        if is_complete:
            self._retry_delay = FIRST_RETRY_DELAY
        else:
            self._next_check = min(self._next_check, self._clock() + self._retry_delay)
            self._retry_delay = min(2 * self._retry_delay, MAX_RETRY_DELAY)
