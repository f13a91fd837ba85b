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
        r"|signature we calculated|access key id|SignatureDoesNotMatch|InvalidAccessKeyId|cap exceeded",
    ),
    (
        Cause.TARGET_UNREACHABLE,
        r"dial tcp|connection (refused|reset|lost|closed|timed out)|no route to host|i/o timeout|handshake timeout"
        r"|unable to start the sftp session|ssh command exited|input/output error|response to HTTPS client",
    ),
    (Cause.TARGET_ERROR, r"response \(5\d\d\)|internal server error|bad gateway|service unavailable|gateway time-?out"),
    (
        Cause.REPOSITORY_MISSING,
        r"(repository|bucket) does not exist|unable to open config file.*(does not exist|no such file|\(404\))",
    ),
    (Cause.TARGET_ERROR, r"is there a repository at|too many requests"),
    (Cause.REPOSITORY_DAMAGED, r"lock.*(invalid data returned|ciphertext verification failed)"),
    (Cause.TARGET_FILE_SYSTEM, r"Save\(<.*: ((not|is) a directory|structure needs cleaning|bad message)"),
)
_WRONG_CONTENT = re.compile(
    r"ciphertext verification failed|invalid data returned|wrong data returned|(pack|blob) ID does not match"
    r"|unexpected (file size|pack id)|not found in (repo|index)",
    re.IGNORECASE,
)
_MISSING_PACK = re.compile(r"pack \w+: does not exist")
_UNREADABLE_FILE = re.compile(r"read \S.*/[0-9a-f]{64}: input/output error")
_REQUEST = re.compile(r"\w+\(.*?\) (?P<outcome>returned error|failed|operation successful)[^:]*:? ?(?P<error>.*)")
_VERDICTS_ON_DATA = (Cause.REPOSITORY_DAMAGED, Cause.RESTORE_MISMATCH)
_STACK_FRAME = re.compile(r"(github\.com/|golang\.org/|main\.|runtime[./])\S+")
_PER_ATTEMPT = re.compile(r", retrying after [^:]+|-(tmp|restic-temp)-[0-9a-f]+(?=:)")


def condense(lines: Iterable[str]) -> str:
    """Join restic's messages without its stack traces and repeated attempts, which would displace the cause."""
    return "\n".join(dict.fromkeys(_PER_ATTEMPT.sub("", line) for line in lines if not _STACK_FRAME.fullmatch(line)))


def find_cause(messages: str, *, default: Cause = Cause.ERROR) -> Cause:
    """Return the cause. Proof of damage outranks all else, and data that could not be fetched is not damaged."""
    lines = messages.splitlines()
    results = "\n".join(line for line in lines if not _REQUEST.match(line))
    failed = _failed_requests(lines, results)
    if any(map(shows_wrong_content, lines)) or _shows_lost_file(results, failed):
        return Cause.REPOSITORY_DAMAGED
    if "repository contains errors" in results:  # The check has run to its end, so other attempts have succeeded.
        messages = "\n".join((*failed, results))
        default = Cause.REPOSITORY_DAMAGED
    if default in _VERDICTS_ON_DATA and failed:
        default = Cause.TARGET_ERROR
    return next((cause for cause, pattern in _PATTERNS if re.search(pattern, messages, re.IGNORECASE)), default)


def shows_wrong_content(line: str) -> bool:
    return bool(_WRONG_CONTENT.search(line)) and not _REQUEST.match(line) and "<lock/" not in line


def _shows_lost_file(results: str, failed_requests: list[str]) -> bool:
    """Without a listing, all packs seem to be missing. On an unplugged disk, the lock cannot be removed either."""
    if _MISSING_PACK.search(results):
        return not any(line.startswith("List(") for line in failed_requests)
    has_ended_in_order = "repository contains errors" in results and "error while unlocking" not in results
    return has_ended_in_order and bool(_UNREADABLE_FILE.search(results))


def _failed_requests(lines: list[str], results: str) -> list[str]:
    """Return the requests that restic has given up on. Version 0.14 only repeats their error in its results."""
    requests = filter(None, map(_REQUEST.match, lines))
    return [
        request[0]
        for request in requests
        if request["outcome"] == "failed" or (request["error"] and request["error"].rpartition(": ")[2] in results)
    ]
