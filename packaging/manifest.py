"""Creates the signed manifest that announces a new version. See docs/updates.md.

python packaging/manifest.py key PRIVATE_KEY            create a key pair and print the public key
python packaging/manifest.py sign PRIVATE_KEY 1.2.0 https://example.org/1.2.0 --en "…" --de "…" > manifest.json
"""

import argparse
import base64
import json
import os
import sys
from datetime import UTC, datetime, timedelta
from pathlib import Path

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

VALID_DAYS = 400


def sign(key: Ed25519PrivateKey, version: str, address: str, notes: dict[str, str], days: float = VALID_DAYS) -> str:
    """Return the signed manifest of a version, in the format that `nasclustergui.remote.updates` reads."""
    now = datetime.now(UTC)
    payload = {
        "product": "nasclustergui",
        "version": version,
        "address": address,
        "notes": notes,
        "issued": now.isoformat(),
        "expires": (now + timedelta(days=days)).isoformat(),
    }
    text = json.dumps(payload, ensure_ascii=False)
    return json.dumps({"signed": text, "signature": base64.b64encode(key.sign(text.encode())).decode()})


def public(key: Ed25519PrivateKey) -> str:
    """Return the public key, encoded for the `key` entry of resources/updates.toml."""
    return base64.b64encode(key.public_key().public_bytes_raw()).decode()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("key").add_argument("file", type=Path)
    signing = commands.add_parser("sign")
    signing.add_argument("file", type=Path)
    signing.add_argument("version")
    signing.add_argument("address")
    signing.add_argument("--en", required=True, help="the release notes, in one or two sentences")
    signing.add_argument("--de", default="")
    args = parser.parse_args()
    if args.command == "key":
        key = Ed25519PrivateKey.generate()
        with open(os.open(args.file, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "w") as file:
            file.write(base64.b64encode(key.private_bytes_raw()).decode() + "\n")
        sys.stdout.write(public(key) + "\n")
        return
    key = Ed25519PrivateKey.from_private_bytes(base64.b64decode(args.file.read_text()))
    notes = {"en": args.en} | ({"de": args.de} if args.de else {})
    sys.stdout.write(sign(key, args.version, args.address, notes) + "\n")


if __name__ == "__main__":
    main()
