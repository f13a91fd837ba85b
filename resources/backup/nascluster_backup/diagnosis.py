"""Find the cause in restic's messages. Version 0.14 exits with 1 for every failure."""

from __future__ import annotations

import re
from collections.abc import Iterable

from nascluster_backup.errors import Cause

# The first match counts: restic also asks "Is there a repository…?" when it cannot connect or log in.
_PATTERNS = (
    (Cause.WRONG_PASSWORD, r"wrong password or no key found|empty password"),
    (Cause.LOCKED, r"repository is already locked"),
    (Cause.NO_SCRATCH_SPACE, r"(/var/cache/nascluster-backup|restic-temp-pack).*no space left"),
    (Cause.TARGET_FULL, r"no space left|quota ?exceeded|insufficient storage|\(507\)|minimum free d\w+ threshold"),
    (Cause.TARGET_FULL, r"Write.*SSH_FX_FAILURE"),  # SFTP has no code for a full disk.
    (Cause.TARGET_UNTRUSTED, r"host key verification failed|x509:"),
    (
        Cause.TARGET_DENIED,
        r"permission denied|access denied|unauthorized|forbidden|\(40[13]\)|read-only file system"
        r"|signature we calculated|access key id|SignatureDoesNotMatch|InvalidAccessKeyId",
    ),
    (
        Cause.TARGET_UNREACHABLE,
        r"dial tcp|connection (refused|reset|lost|closed|timed out)|no route to host|i/o timeout|handshake timeout"
        r"|unable to start the sftp session|ssh command exited|input/output error|response to HTTPS client",
    ),
    (Cause.TARGET_ERROR, r"response \(5\d\d\)|internal server error|bad gateway|service unavailable|gateway time-?out"),
    (Cause.REPOSITORY_MISSING, r"is there a repository at|repository does not exist|bucket does not exist"),
    (
        Cause.REPOSITORY_DAMAGED,
        r"repository contains errors|ciphertext verification failed|invalid data returned|not found in (repo|index)",
    ),
    (Cause.TARGET_FILE_SYSTEM, r"Save\(<.*: ((not|is) a directory|structure needs cleaning|bad message)"),
)
_STACK_FRAME = re.compile(r"(github\.com/|golang\.org/|main\.|runtime[./])\S+")
_PER_ATTEMPT = re.compile(r", retrying after [^:]+|-(tmp|restic-temp)-[0-9a-f]+(?=:)")


def condense(lines: Iterable[str]) -> str:
    """Join restic's messages without its stack traces and repeated attempts, which would displace the cause."""
    return "\n".join(dict.fromkeys(_PER_ATTEMPT.sub("", line) for line in lines if not _STACK_FRAME.fullmatch(line)))


def find_cause(messages: str, *, default: Cause = Cause.ERROR) -> Cause:
    return next((cause for cause, pattern in _PATTERNS if re.search(pattern, messages, re.IGNORECASE)), default)
