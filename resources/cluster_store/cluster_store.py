"""Access to the cluster's key-value store, etcd or Consul, for the services that run on the nodes.

Keys are written as in etcd, with a leading slash. A lease is a session in Consul. Only the standard library is used,
and etcdctl for etcd.

Written by NAS Cluster GUI; changes are lost at its next update.
"""

from __future__ import annotations

import base64
import http.client
import json
import os
import shlex
import ssl
import subprocess
from abc import ABC, abstractmethod
from collections.abc import Iterator, Mapping, Sequence
from http import HTTPStatus
from pathlib import Path
from typing import Any, NamedTuple
from urllib.parse import urlsplit

CONSUL_SETTINGS_PATH = "/etc/nascluster/consul.env"
CONSUL_TIMEOUT = 10.0  # seconds; without a leader, Consul takes 7 s to say so
CONSUL_MINIMUM_TTL = 10  # seconds
# For each variable of etcdctl, the setting of this node's etcd member that stands in for it.
ETCD_MEMBER_LOGIN = {
    "ETCDCTL_ENDPOINTS": "ETCD_ADVERTISE_CLIENT_URLS",
    "ETCDCTL_CACERT": "ETCD_TRUSTED_CA_FILE",
    "ETCDCTL_CERT": "ETCD_CERT_FILE",
    "ETCDCTL_KEY": "ETCD_KEY_FILE",
}


class StoreError(Exception):
    """A request failed. The message is fit for the journal and contains no secret."""


class LeaseExpired(StoreError):
    """The lease no longer exists, and its keys are deleted."""


class Entry(NamedTuple):
    value: str
    is_leased: bool


class Put(NamedTuple):
    """Write a key. With a lease, the key is deleted when the lease ends."""

    key: str
    value: str
    lease: str = ""


class Delete(NamedTuple):
    key: str


class Store(ABC):
    """The operations that etcd and Consul have in common. All of them raise StoreError."""

    @abstractmethod
    def grant_lease(self, seconds: int, purpose: str) -> str:
        """Create a lease that ends about `seconds` after its last renewal. Renew it within half of that time."""

    @abstractmethod
    def renew_lease(self, lease: str) -> None:
        """Renew a lease. Raises LeaseExpired if it is too late."""

    @abstractmethod
    def revoke_lease(self, lease: str) -> None:
        """End a lease and delete its keys."""

    @abstractmethod
    def acquire(self, lock: Put) -> bool:
        """Write a leased key unless someone else holds it. Its value must be unique to the lease."""

    @abstractmethod
    def transact(
        self,
        changes: Sequence[Put | Delete] = (),
        *,
        if_absent: Sequence[str] = (),
        if_holding: Put | None = None,
        read_prefix: str = "",
    ) -> dict[str, Entry] | None:
        """Apply the changes atomically, if the keys `if_absent` do not exist and the lock `if_holding` is still held.

        Return None if a condition failed. Otherwise return the entries under `read_prefix` by the rest of their key.
        """

    def read(self, prefix: str) -> dict[str, Entry]:
        """Return the entries under a prefix by the rest of their key."""
        return self.transact(read_prefix=prefix) or {}


class EtcdStore(Store):
    """Logs in with the ETCDCTL_ variables of the environment or, without them, as this node's etcd member."""

    def __init__(self) -> None:
        self._environment = {**os.environ, "ETCDCTL_API": "3", "GOMAXPROCS": "1"}
        self._environment.pop("NOTIFY_SOCKET", None)
        if "ETCDCTL_ENDPOINTS" not in os.environ:
            for variable, member_setting in ETCD_MEMBER_LOGIN.items():
                if value := os.environ.get(member_setting):
                    self._environment[variable] = value

    def grant_lease(self, seconds: int, purpose: str) -> str:
        return format(int(self._etcdctl("lease", "grant", str(seconds))["ID"]), "x")

    def renew_lease(self, lease: str) -> None:
        self._etcdctl("lease", "keep-alive", "--once", lease)

    def revoke_lease(self, lease: str) -> None:
        self._etcdctl("lease", "revoke", lease)

    def acquire(self, lock: Put) -> bool:
        return self.transact([lock], if_absent=[lock.key]) is not None

    def transact(
        self,
        changes: Sequence[Put | Delete] = (),
        *,
        if_absent: Sequence[str] = (),
        if_holding: Put | None = None,
        read_prefix: str = "",
    ) -> dict[str, Entry] | None:
        conditions = [f'create({_quote(key)}) = "0"' for key in if_absent]
        if if_holding:  # etcdctl 3.4 cannot compare leases
            conditions.append(f"value({_quote(if_holding.key)}) = {_quote(if_holding.value)}")
        requests = [self._request_line(change) for change in changes]
        if read_prefix:
            requests.append(f"get --prefix -- {_quote(read_prefix)}")
        # An empty line ends each section: the conditions, the requests on success, and those on failure.
        result = self._etcdctl("txn", lines=[*conditions, "", *requests, "", ""])
        if not result.get("succeeded"):
            return None
        if not read_prefix:
            return {}
        response = result["responses"][-1]["Response"]
        listing = response.get("ResponseRange") or response.get("response_range") or {}  # depends on etcdctl's build
        return {
            _decode(item["key"]).removeprefix(read_prefix): Entry(_decode(item.get("value")), bool(item.get("lease")))
            for item in listing.get("kvs", ())
        }

    @staticmethod
    def _request_line(change: Put | Delete) -> str:
        if isinstance(change, Delete):
            return f"del -- {_quote(change.key)}"
        lease_option = f"--lease={change.lease} " if change.lease else ""
        return f"put {lease_option}-- {_quote(change.key)} {_quote(change.value)}"

    def _etcdctl(self, *arguments: str, lines: Sequence[str] = ()) -> Any:
        """Run etcdctl. Each run finds a responding member and logs in again, so no failure outlasts a request."""
        process = subprocess.run(
            ("timeout", "8", "etcdctl", "--command-timeout=5s", "-w", "json", *arguments),
            input="".join(f"{line}\n" for line in lines),
            env=self._environment,
            capture_output=True,
            encoding="utf-8",
            check=False,
        )
        if process.returncode:
            messages = [line for line in process.stderr.splitlines() if line and not line.startswith("{")]
            message = messages[-1].removeprefix("Error: ") if messages else "no response"
            error_type = LeaseExpired if "lease not found" in message else StoreError
            raise error_type(f"etcd: {message}")
        return json.loads(process.stdout)


class ConsulStore(Store):
    """Uses the HTTP API of this node's Consul agent.

    The settings file has the variables of Consul's own command line. It is read for each request, so that a new token
    takes effect without a restart, and no token is ever in the environment of a process.
    """

    def __init__(self, settings_path: str = CONSUL_SETTINGS_PATH) -> None:
        self._settings_path = settings_path
        self._held_keys: dict[str, str] = {}  # the lease under which each key was last written

    def get(self, path: str) -> Any:
        """Return the JSON response for a path such as "/v1/health/service/web"."""
        return self._request("GET", path)[1]

    def grant_lease(self, seconds: int, purpose: str) -> str:
        ttl = max(CONSUL_MINIMUM_TTL, seconds // 2)  # Consul ends a session after twice its TTL
        # A lock delay is not needed, because a former holder's writes are conditional on its session.
        session = {"Name": purpose, "TTL": f"{ttl}s", "Behavior": "delete", "LockDelay": "0s"}
        return str(self._request("PUT", "/v1/session/create", session)[1]["ID"])

    def renew_lease(self, lease: str) -> None:
        is_renewed, _response = self._request("PUT", f"/v1/session/renew/{lease}", refusal=HTTPStatus.NOT_FOUND)
        if not is_renewed:
            raise LeaseExpired("Consul: the session has expired")

    def revoke_lease(self, lease: str) -> None:
        self._request("PUT", f"/v1/session/destroy/{lease}")

    def acquire(self, lock: Put) -> bool:
        operation = _consul_operation("lock", lock.key, value=lock.value, session=lock.lease)
        return self._run_transaction(conditions=[operation], operations=[]) is not None

    def transact(
        self,
        changes: Sequence[Put | Delete] = (),
        *,
        if_absent: Sequence[str] = (),
        if_holding: Put | None = None,
        read_prefix: str = "",
    ) -> dict[str, Entry] | None:
        conditions = [_consul_operation("check-not-exists", key) for key in if_absent]
        if if_holding:
            conditions.append(_consul_operation("check-session", if_holding.key, session=if_holding.lease))
        operations = [operation for change in changes for operation in self._operations(change)]
        if read_prefix:
            operations.append(_consul_operation("get-tree", read_prefix))
        results = self._run_transaction(conditions, operations)
        if results is None:
            return None
        self._held_keys.update({put.key: put.lease for put in changes if isinstance(put, Put) and put.lease})
        # Writes are listed too, without their values. The listing comes last and replaces them.
        items = {f"/{result['KV']['Key']}": result["KV"] for result in results}
        return {
            key.removeprefix(read_prefix): Entry(_decode(item["Value"]), bool(item.get("Session")))
            for key, item in items.items()
            if read_prefix and key.startswith(read_prefix)
        }

    def _operations(self, change: Put | Delete) -> Iterator[object]:
        if isinstance(change, Delete):
            yield _consul_operation("delete", change.key)
        elif not change.lease:
            yield _consul_operation("set", change.key, value=change.value)
        else:
            if self._held_keys.get(change.key) != change.lease:  # the session of a killed process may still hold it
                yield _consul_operation("delete", change.key)
            yield _consul_operation("lock", change.key, value=change.value, session=change.lease)

    def _run_transaction(self, conditions: Sequence[object], operations: Sequence[object]) -> list[Any] | None:
        """Return the results, or None if a condition failed."""
        is_applied, response = self._request("PUT", "/v1/txn", [*conditions, *operations], refusal=HTTPStatus.CONFLICT)
        if is_applied:
            return response["Results"] or []
        error = json.loads(response)["Errors"][0]
        if error["OpIndex"] < len(conditions) and "Permission denied" not in error["What"]:
            return None
        raise StoreError(f"Consul: {error['What']}")

    def _request(
        self, method: str, path: str, body: object = None, *, refusal: HTTPStatus | None = None
    ) -> tuple[bool, Any]:
        """Return True and the decoded response, or False and its text if its status is `refusal`."""
        try:
            settings = read_settings(self._settings_path)
            token = settings.get("CONSUL_HTTP_TOKEN", "")
            connection = _connect_to_agent(settings)
            try:
                content = None if body is None else json.dumps(body)
                connection.request(method, path, content, {"X-Consul-Token": token} if token else {})
                response = connection.getresponse()
                text = response.read().decode(errors="replace")
            finally:
                connection.close()
            if response.status == HTTPStatus.OK:
                return True, json.loads(text)
        except (OSError, ValueError, http.client.HTTPException) as error:
            raise StoreError(f"Consul: {error}") from error
        if response.status == refusal:
            return False, text
        raise StoreError(f"Consul: {text.strip() or response.reason}")


def open_store(name: str) -> Store:
    """Return the store "etcd" or "consul", without connecting to it."""
    return ConsulStore() if name == "consul" else EtcdStore()


def read_settings(path: str) -> dict[str, str]:
    """Read a file of NAME=VALUE lines in shell syntax. Raises OSError or ValueError."""
    assignments = (word.partition("=") for word in shlex.split(Path(path).read_text("utf-8"), comments=True))
    return {name: value for name, _equals, value in assignments}


def _connect_to_agent(settings: Mapping[str, str]) -> http.client.HTTPConnection:
    address = urlsplit(settings.get("CONSUL_HTTP_ADDR", "http://127.0.0.1:8500"))
    connection = http.client.HTTPConnection(address.netloc, timeout=CONSUL_TIMEOUT)
    if address.scheme == "https":
        context = ssl.create_default_context(cafile=settings.get("CONSUL_CACERT"))
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT  # Python 3.13 would reject CAs that Consul accepts
        if certificate := settings.get("CONSUL_CLIENT_CERT"):
            context.load_cert_chain(certificate, settings.get("CONSUL_CLIENT_KEY"))
        connection.connect()
        server_name = settings.get("CONSUL_TLS_SERVER_NAME") or address.hostname
        connection.sock = context.wrap_socket(connection.sock, server_hostname=server_name)
    return connection


def _consul_operation(verb: str, key: str, *, value: str = "", session: str = "") -> object:
    encoded = base64.b64encode(value.encode()).decode()
    return {"KV": {"Verb": verb, "Key": key.removeprefix("/"), "Value": encoded, "Session": session}}


def _quote(text: str) -> str:
    return json.dumps(text, ensure_ascii=False)


def _decode(encoded: str | None) -> str:
    return base64.b64decode(encoded or "").decode(errors="replace")
