"""The files that make up the heartbeat on a node: script, systemd unit and settings.

The heartbeat is a service that keeps the node registered in etcd or Consul for as long as it is up.
"""

import hashlib
from functools import cache

from nasclustergui.core.resources import bundled_path, resource_text
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.machines.programs.catalog import CONSUL_HEARTBEAT, ETCD_HEARTBEAT

RESOURCES = bundled_path("heartbeat")
UNIT = "nascluster-heartbeat"
SCRIPT_PATH = "/usr/local/lib/nascluster/heartbeat.sh"
UNIT_PATH = f"/etc/systemd/system/{UNIT}.service"
SETTINGS_PATH = "/etc/nascluster/heartbeat.env"
CONSUL_SCRIPT_PATH = "/usr/local/lib/nascluster/heartbeat.py"
STORE_MODULE_PATH = "/usr/local/lib/nascluster/cluster_store.py"
CONSUL_LOGIN_PATH = "/etc/nascluster/consul.env"  # shared by all of the application's services on the node
CA_PATH = "/etc/nascluster/etcd-ca.crt"
# Stored next to the heartbeat's settings, so that they are removed with it.
CERTIFICATE_PATH = "/etc/nascluster/etcd-client.crt"
KEY_PATH = "/etc/nascluster/etcd-client.key"
# By version, the digest of a released script that differs from the bundled one only in a comment.
_EQUIVALENT_SCRIPTS = {1: "cb8537a6b7d1f8f4e81215712e3a2d23a0106f5d4f9ed2bf9dd5d55287ff2aab"}


def script_text() -> str:
    return resource_text("heartbeat", "heartbeat.sh")


def unit_text() -> str:
    return resource_text("heartbeat", f"{UNIT}.service")


def consul_files() -> dict[str, str]:
    """Return the files of the heartbeat for Consul, as path → content."""
    return CONSUL_HEARTBEAT.files()


def bundled_version(store: StoreKind = StoreKind.ETCD) -> int:
    return (ETCD_HEARTBEAT if store is StoreKind.ETCD else CONSUL_HEARTBEAT).version


@cache
def digests() -> tuple[str, str]:
    """Return the SHA-256 digests of the script and the unit, as `sha256sum` prints them."""
    script, unit = (hashlib.sha256(text.encode()).hexdigest() for text in (script_text(), unit_text()))
    return script, unit


def are_up_to_date(installed: tuple[str, ...]) -> bool:
    """Return whether the digests of a node's files are those of the bundled version."""
    script, unit = digests()
    for_consul = tuple(hashlib.sha256(text.encode()).hexdigest() for text in consul_files().values())
    return installed in (for_consul, (script, unit), (_EQUIVALENT_SCRIPTS.get(bundled_version(), script), unit))
