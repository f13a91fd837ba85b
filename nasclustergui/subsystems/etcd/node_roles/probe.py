"""Commands that inspect a node, and their parsers. They change nothing and need only Debian's base system."""

import base64
import binascii
import re
from collections import defaultdict
from collections.abc import Iterable, Sequence

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.resources import load_script
from nasclustergui.machines.addresses import EXCLUDE_CTDB_IPS_SCRIPT
from nasclustergui.machines.heartbeat.files import SETTINGS_PATH
from nasclustergui.subsystems.etcd.node_roles.model import CertificateFiles, EtcdInstallation, FileOwnership
from nasclustergui.subsystems.etcd.node_roles.settings import (
    DEFAULT_DATA_DIR,
    ENVIRONMENT_FILE,
    effective_settings,
    parse_environment_file,
)

_SEPARATOR = "\x1e"  # the ASCII record separator, between the sections of the output
_SECTION_PATTERN = re.compile(rf"^{_SEPARATOR}(\w+)\n", re.MULTILINE)
LISTEN_SECONDS = 6
ETCD_USER = "etcd"  # created by the Debian package

_INSPECT_SCRIPT = load_script("etcd", "inspect.sh").with_constants(WITHOUT_CTDB_ADDRESSES=EXCLUDE_CTDB_IPS_SCRIPT)

_READ_FILES_SCRIPT = load_script("etcd", "read_files.sh")

_LISTEN_SCRIPT = load_script("etcd", "listen.pl")

_CONNECT_SCRIPT = load_script("etcd", "connect.pl")


def inspect_command(data_dir: str = DEFAULT_DATA_DIR) -> Command:
    """Build the command that inspects etcd on a node. `data_dir` applies if the settings specify none."""
    return Command(("sh", "-c", _INSPECT_SCRIPT, "look", ENVIRONMENT_FILE, data_dir, SETTINGS_PATH))


def parse_installation(node: str, result: Result, now: float) -> EtcdInstallation:
    """Parse the output of `inspect_command`. Raises UnexpectedOutput.

    `now` is this workstation's Unix time at the start of the command.
    """
    parts = defaultdict(str, _split_sections(result.stdout))
    if "clock" not in parts or "tools" not in parts:
        text = _("{node} returned unreadable output about its etcd installation.").format(node=node)
        raise UnexpectedOutput(text, details=f"{result.stdout}\n{result.stderr}".strip())
    unit: defaultdict[str, str] = defaultdict(str)
    for line in parts["unit"].splitlines():
        name, separator, value = line.partition("=")
        if separator:
            unit[name] = value
    file = parse_environment_file(parts["file"])
    argv = _decode_strings(parts["words"])
    running = effective_settings(argv, _decode_strings(parts["environment"])) if argv else {}
    clock = _first_group(r"^(\d+(?:\.\d+)?)$", parts["clock"])  # `date` may not support %N
    free = _first_group(r"^\S+ +\d+ +\d+ +(\d+) +\S+ +\S", parts["space"])
    environment_files = parts.get("environment_files")  # Earlier recordings lack it.
    may_read_file = environment_files is None or f"={ENVIRONMENT_FILE} " in environment_files
    return EtcdInstallation(
        version=_first_group(r"etcd Version: (\S+)", parts["version"]),
        installable_version=_first_group(r"^\s+Candidate: ([^(\s]\S*)", parts["candidate"]),
        active_state=unit["ActiveState"],
        unit_file_state=unit["UnitFileState"],
        load_state=unit["LoadState"],
        ignores_environment_file=unit["LoadState"] == "loaded" and not may_read_file,
        settings=running or file,
        file_settings=file,
        listening_ports=_parse_listening(parts["listening"]),
        data_dir_entries=tuple(parts["data"].splitlines()),
        data_dir=parts["directory"].strip(),
        free_bytes=int(free) if free else None,
        clock_skew=float(clock) - now if clock else None,
        addresses=tuple(re.findall(r"\binet6? (?!fe80)(\S+/\S+)", parts["addresses"])),
        has_perl="perl" in parts["tools"],
        has_heartbeat_service="NODE_ROLE=" in parts["heartbeat"] and "_STORE=consul" not in parts["heartbeat"],
        user=unit["User"] or (ETCD_USER if unit["LoadState"] != "loaded" else "root"),
    )


def read_certificates_command(paths: Iterable[str], keys: Iterable[str], user: str = "root") -> Command:
    """Build the command that reads certificates and the public parts of keys, and tests `user`'s access to them."""
    return Command(("sh", "-c", _READ_FILES_SCRIPT, "files", user, *paths, *(f"key:{path}" for path in keys)))


def parse_certificate_files(result: Result) -> CertificateFiles:
    """Parse the output of `read_certificates_command`."""
    sections: dict[str, dict[str, str]] = {"text": {}, "key": {}, "owner": {}, "unreadable": {}}
    for kind, body in _split_sections(result.stdout):
        path, _newline, content = body.partition("\n")
        if kind in sections:
            sections[kind][path] = content
    owners = {path: _parse_ownership(stat_line) for path, stat_line in sections["owner"].items()}
    texts, keys = ({path: _decode_base64(text) for path, text in sections[kind].items()} for kind in ("text", "key"))
    return CertificateFiles(
        texts, keys, tuple(sections["unreadable"]), {path: owner for path, owner in owners.items() if owner}
    )


def _split_sections(output: str) -> list[tuple[str, str]]:
    """Split a script's output into (section name, content) pairs."""
    pieces = _SECTION_PATTERN.split(output)[1:]
    return list(zip(pieces[::2], pieces[1::2], strict=True))


def _parse_ownership(text: str) -> FileOwnership | None:
    """Parse stat output such as "root ssl-cert 710 directory"."""
    words = text.split()
    if len(words) < 3 or not words[2].isdigit():
        return None
    return FileOwnership(user=words[0], group=words[1], mode=int(words[2], 8), is_directory=words[3:4] == ["directory"])


def listen_command(host: str, ports: Sequence[int], connections: int) -> Command:
    """Build the command that listens on the ports for a few seconds, or until each has had the expected
    connections.
    """
    argv = ("perl", "-e", _LISTEN_SCRIPT, host, str(LISTEN_SECONDS), str(connections), *map(str, ports))
    return Command(argv, timeout=LISTEN_SECONDS + 10, needs_root=False)


def parse_listen(result: Result) -> dict[int, str]:
    """Return {port: error}, with "" for ports that could be opened."""
    return {int(port): error for port, error in parse_connect(result).items()}


def connect_command(targets: Sequence[str], retry_seconds: float = 3.0) -> Command:
    """Build the command that tries to connect to each "host:port", retrying for `retry_seconds` each."""
    argv = ("perl", "-e", _CONNECT_SCRIPT, f"{retry_seconds:g}", *targets)
    return Command(argv, timeout=(retry_seconds + 2.5) * len(targets) + 10, needs_root=False)


def parse_connect(result: Result) -> dict[str, str]:
    """Return {"host:port": error}, with "" for targets that were reached."""
    attempts = re.findall(r"^(yes|open|no|taken) (\S+) *(.*)$", result.stdout, re.MULTILINE)
    return {target: "" if word in ("yes", "open") else error.strip() or "?" for word, target, error in attempts}


def _first_group(pattern: str, text: str) -> str:
    match = re.search(pattern, text, re.MULTILINE)
    return match[1] if match else ""


def _decode_base64(text: str) -> bytes:
    try:
        return base64.b64decode(text.strip(), validate=True)
    except binascii.Error:
        return b""


def _decode_strings(text: str) -> list[str]:
    """Decode a base64 list of NUL-terminated strings."""
    return [part for part in _decode_base64(text).decode("utf-8", "surrogateescape").split("\0") if part]


def _parse_listening(text: str) -> dict[int, str]:
    programs = {}
    for line in text.splitlines():
        columns = line.split()
        if len(columns) < 4 or not (port := columns[3].rpartition(":")[2]).isdigit():
            continue
        programs[int(port)] = _first_group(r'users:\(\("([^"]*)"', line)
    return programs
