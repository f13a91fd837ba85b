"""Read and edit the authorized_keys files of a node."""

import re
from base64 import b64decode, b64encode
from collections.abc import Iterable
from dataclasses import replace

from nasclustergui.cluster.credentials.model import REVOKED_KEYS_FILE, AuthorizedKey, NodeLogins
from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_script
from nasclustergui.core.text import printable
from nasclustergui.machines.files import with_replace_file
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.remote.ssh.nodes import SshNodes

_KEY_PATTERN = re.compile(
    r'\s*(?:(?P<options>(?!#)(?:[^\s"]|"(?:\\.|[^"\\])*")+)\s+)??(?:ssh|ecdsa|sk|rsa)-\S+\s+'
    r"(?P<key>AAAA(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}[A-Za-z0-9+/=]=)?)(?:\s+(?P<comment>.*))?"
)
_MAX_COMMENT_LENGTH = 60
_REMOVE_LINES = 'edit() { grep -avF -e "$2" -- "$1" || [ $? = 1 ]; }'
_APPEND_LINE = 'edit() { awk 1 "$1" && printf "%s\\n" "$2"; }'
_MERGE_LINES = 'merge() { { [ ! -e "$1" ] || cat -- "$1"; shift; printf "%s\\n" "$@"; } | sort -u; }'
_APPEND_TO_OWN_FILE = r"""set -e; umask 077; cd; mkdir -p .ssh; file=.ssh/authorized_keys; touch $file
[ -z "$(tail -c 1 $file)" ] || echo >> $file
printf '%s\n' "$1" >> $file
! command -v restorecon >/dev/null || restorecon -F .ssh $file
"""


def read_logins(nodes: SshNodes, node: str, job: Job) -> NodeLogins:
    command = shell(load_script("credentials", "read_keys.sh"), nodes.route(node).target.user, REVOKED_KEYS_FILE)
    return parse_logins(node, nodes[node].run(replace(command, include_in_recording=False, read_only=True), job))


def parse_logins(node: str, result: Result) -> NodeLogins:
    tags = require_tagged_lines(node, result)
    keys = []
    values: dict[str, set[str]] = {"@active": set(), "@revoked": set()}
    user = owner = file = ""
    for line in result.stdout.split("\n"):  # Any user can put other line breaks into a key's comment.
        tag, _blank, value = line.partition(" ")
        if tag == "@file":
            user, owner, file = value.split(":", maxsplit=2)
        elif tag in values:
            values[tag].add(value)
        elif tag == "@line" and (key := _parse_key(value)):
            keys.append(replace(key, user=user, file=file, directory_owner=owner))
    return NodeLogins(
        keys=tuple(dict.fromkeys(keys)),
        allows_passwords="passwords" in tags,
        has_other_sources="other_sources" in tags or any("cert-authority" in key.options for key in keys),
        active_files=frozenset(values["@active"]),
        revoked=frozenset(values["@revoked"]),
    )


def _parse_key(line: str) -> AuthorizedKey | None:
    match = _KEY_PATTERN.fullmatch(line)
    if match is None:
        return None
    comment = printable((match["comment"] or "").strip()[:_MAX_COMMENT_LENGTH])
    return AuthorizedKey(user="", blob=b64decode(match["key"]), options=match["options"] or "", comment=comment)


def parse_public_key(text: str) -> AuthorizedKey | None:
    """Parse the content of a .pub file. Return None unless it is one personal key."""
    lines = text.strip().splitlines()
    key = _parse_key(lines[0]) if len(lines) == 1 else None
    return key if key and key.is_personal else None


def authorization_command(key: AuthorizedKey, *, in_file_of: AuthorizedKey | None) -> Command:
    """Add a key with its restrictions and comment to the file of another one, or else to the login user's own."""
    line = f"{key.options} {key.key_type} {b64encode(key.blob).decode()} {key.comment}".strip()
    if in_file_of is not None:
        return _edit_command(in_file_of, _APPEND_LINE, line)
    return replace(shell(_APPEND_TO_OWN_FILE, line), needs_root=False)


def is_authorized_command(key: AuthorizedKey, *, in_file_of: AuthorizedKey | None) -> Command:
    """Return a command that succeeds once `authorization_command` has run."""
    file = in_file_of.file if in_file_of else ".ssh/authorized_keys"
    command = shell('cd && grep -av "^#" "$1" | grep -qaF -e "$2"', file, b64encode(key.blob).decode())
    return replace(command, needs_root=in_file_of is not None)


def record_revocation_command(fingerprints: Iterable[str]) -> Command:
    """Note the keys as revoked, so that they are never copied back from a node that still has them."""
    script = with_replace_file(f'{_MERGE_LINES}; replace_file --backup none --mode 644 "$1" merge "$@"')
    return shell(script, REVOKED_KEYS_FILE, *sorted(fingerprints))


def removal_command(key: AuthorizedKey) -> Command:
    return _edit_command(key, _REMOVE_LINES, b64encode(key.blob).decode())


def addition_command(line: str, *, like: AuthorizedKey) -> Command:
    """Add a key to the file of another one, with the same restrictions."""
    return _edit_command(like, _APPEND_LINE, f"{like.options} {line} nasclustergui".lstrip())


def _edit_command(key: AuthorizedKey, edit_function: str, argument: str) -> Command:
    """Edit as the directory's owner, who could otherwise redirect root's writes with a link."""
    script = with_replace_file(f'{edit_function}; replace_file --backup none "$1" edit "$@"')
    command = shell(script, key.file, argument)
    if key.directory_owner == "root":
        return command
    return replace(command, argv=("runuser", "-u", key.directory_owner, "--", *command.argv))
