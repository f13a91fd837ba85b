#!/usr/bin/python3
# nascluster-heartbeat 1
"""Keep this node registered in Consul, with these keys under a session:

    cluster/nodes/NAME/ip               the node's address
    cluster/nodes/NAME/role             manager, worker or edge
    cluster/nodes/NAME/status           online, or draining while cluster/nodes/NAME/drain exists
    cluster/nodes/NAME/last_heartbeat   when the session was last renewed, in UTC

Consul deletes them when the node's agent fails, or HEARTBEAT_TTL seconds after the last renewal.

Written by NAS Cluster GUI; changes are lost at its next update. To remove it from the node:
  systemctl disable --now nascluster-heartbeat
  rm -r /etc/systemd/system/nascluster-heartbeat.service /usr/local/lib/nascluster /etc/nascluster/heartbeat.env

Errors go to the journal: journalctl -u nascluster-heartbeat
"""

from __future__ import annotations

import os
import signal
import sys
import time
from collections.abc import Mapping
from contextlib import suppress

from cluster_store import ConsulStore, LeaseExpired, Put, Store, StoreError

RETRY_SECONDS = 2


class Heartbeat:
    def __init__(self, store: Store, settings: Mapping[str, str]) -> None:
        self.ttl = int(settings["HEARTBEAT_TTL"])
        self.lease = ""
        self._store = store
        self._settings = settings

    def send(self) -> None:
        """Renew the lease and write all keys in one transaction. Raises StoreError."""
        self._keep_lease()
        prefix = f"/cluster/nodes/{self._settings['NODE_NAME']}/"
        values = {
            "ip": self._settings["NODE_IP"],
            "role": self._settings["NODE_ROLE"],
            "status": "draining" if "drain" in self._store.read(prefix) else "online",
            "last_heartbeat": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()),
        }
        self._store.transact([Put(prefix + name, value, self.lease) for name, value in values.items()])

    def unregister(self) -> None:
        """Delete the keys at once. If that fails, they expire with the lease."""
        if self.lease:
            with suppress(StoreError):
                self._store.revoke_lease(self.lease)

    def _keep_lease(self) -> None:
        if self.lease:
            with suppress(LeaseExpired):
                self._store.renew_lease(self.lease)
                return
        self.lease = self._store.grant_lease(self.ttl, purpose="nascluster-heartbeat")


def main() -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    heartbeat = Heartbeat(ConsulStore(), os.environ)
    last_message = ""
    try:
        while True:
            try:
                heartbeat.send()
                message = f"registered as {os.environ['NODE_NAME']} with session {heartbeat.lease}"
                pause = heartbeat.ttl / 3
            except StoreError as error:
                message = f"no heartbeat: {error}"
                pause = RETRY_SECONDS
            if message != last_message:  # a long outage must not flood the journal
                sys.stderr.write(f"{message}\n")
            last_message = message
            time.sleep(pause)
    finally:
        heartbeat.unregister()


if __name__ == "__main__":
    main()
