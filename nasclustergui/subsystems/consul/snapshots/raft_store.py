"""Convert a snapshot of the API into the form in which a server keeps it in raft/snapshots. No I/O.

Servers that start from it need neither a bootstrap nor an ACL token, and never serve an empty store.
"""

import json
import tarfile
import zlib
from base64 import b64encode
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from hashlib import sha256
from io import BytesIO
from typing import Any

from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.i18n import _

SNAPSHOT_ID = "1-restored"
_VOTER = 0
_CRC_POLYNOMIAL = 0xC96C5795D7870F42  # ECMA-182, reflected
_CRC_MASK = 2**64 - 1


@dataclass(frozen=True)
class RaftSnapshot:
    metadata: Mapping[str, Any]
    state: bytes = field(repr=False)

    @classmethod
    def parse(cls, archive: bytes) -> RaftSnapshot:
        """Raises UnexpectedOutput if it is incomplete."""
        with (
            suppress(tarfile.TarError, EOFError, OSError, zlib.error, KeyError, ValueError),
            tarfile.open(fileobj=BytesIO(archive)) as tar,
        ):
            files = {member.name: file.read() for member in tar if (file := tar.extractfile(member))}
            if sha256(files["state.bin"]).hexdigest().encode() in files["SHA256SUMS"]:
                return cls(json.loads(files["meta.json"]), files["state.bin"])
        raise UnexpectedOutput(_("Consul's snapshot is incomplete."))

    @property
    def servers(self) -> dict[str, str]:
        """The addresses of the voters, by node ID."""
        servers = self.metadata["Configuration"]["Servers"]
        return {server["ID"]: server["Address"] for server in servers if server["Suffrage"] == _VOTER}

    def stored_metadata(self) -> str:
        """Return meta.json. The terms start again, so with a higher one the snapshot would outrank later entries."""
        checksum = b64encode(crc64(self.state).to_bytes(8, "big")).decode()
        return json.dumps({**self.metadata, "ID": SNAPSHOT_ID, "Term": 1, "CRC": checksum})


def crc64(content: bytes) -> int:
    table = list(range(256))
    for _bit in range(8):
        table = [(value >> 1) ^ (_CRC_POLYNOMIAL if value & 1 else 0) for value in table]
    checksum = _CRC_MASK
    for byte in content:
        checksum = table[(checksum ^ byte) & 0xFF] ^ (checksum >> 8)
    return checksum ^ _CRC_MASK
