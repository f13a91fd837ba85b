"""`python -m tests.recorded.node_programs` adds each node program's new version to node_programs.json.

It never changes the digest of a version that is already listed.
"""

import json
from hashlib import sha256
from pathlib import Path

from nasclustergui.machines.programs.catalog import NODE_PROGRAMS
from nasclustergui.machines.programs.model import NodeProgram

DIGESTS_FILE = Path(__file__).with_suffix(".json")


def files_digest(program: NodeProgram) -> str:
    return sha256(json.dumps(program.files(), sort_keys=True).encode()).hexdigest()


def known_digests() -> dict[str, dict[str, str]]:
    """Return the digests by program and version."""
    return json.loads(DIGESTS_FILE.read_text("utf-8"))


def main() -> None:
    digests = known_digests()
    for program in NODE_PROGRAMS:
        digests.setdefault(program.name, {}).setdefault(str(program.version), files_digest(program))
    DIGESTS_FILE.write_text(json.dumps(digests, indent=1) + "\n", "utf-8")


if __name__ == "__main__":
    main()
