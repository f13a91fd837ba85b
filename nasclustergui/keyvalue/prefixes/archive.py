"""The file format for exported keys, described in docs/user/configuration/history.md.

JSON, version 1, has the fields `format`, `version`, `cluster`, `prefix`, `revision` (the store revision of all keys),
`made` (UTC) and `keys`. Each key is an object with `key` and `value` (or `key_base64` and `value_base64` for binary
data), `mod_revision`, `create_revision` and `key_version`. `leased` lists keys that had a lease in the same way, with
the lease ID in hexadecimal; they are informational and are not imported.

YAML has the same header, but `keys` maps each key to its text, so it cannot hold binary values. The output of `etcdctl
get --prefix -w json` and of `consul kv export` can be imported too.

A key from Consul has `flags` unless they are 0, and counts as leased if a session locked it.
"""

import base64
import binascii
import calendar
import contextlib
import json
import re
import time
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.json_limits import LimitExceeded, check_json_limits
from nasclustergui.core.os_errors import os_error_text
from nasclustergui.core.text_encoding import decode_text
from nasclustergui.core.units import format_count, format_size
from nasclustergui.keyvalue.changes.diff import common_prefix_length, is_text
from nasclustergui.local.files import read_limited, write_private
from nasclustergui.local.paths import data_dir
from nasclustergui.remote.keyvalue.types import KeyValue, printable

FORMAT = "nasclustergui-etcd-keys"
VERSION = 1
YAML_SUFFIXES = (".yaml", ".yml")
MAX_FILE_BYTES = 128 * 2**20
MAX_FLAGS = 2**64 - 1
MAX_KEYS = 400_000
MAX_YAML_VALUES = MAX_KEYS + 100  # plus the header fields


@dataclass(frozen=True)
class KeyArchive:
    """Exported keys, with leased ones listed separately.

    `revision` and `exported_at` (Unix time) are 0 if the file lacks them.
    """

    prefix: bytes
    unleased_keys: tuple[KeyValue, ...]
    leased_keys: tuple[KeyValue, ...] = ()
    cluster: str = ""
    revision: int = 0
    exported_at: float = 0.0
    may_be_filtered: bool = False  # as in `Listing`; not stored in the file

    @property
    def all_keys(self) -> tuple[KeyValue, ...]:
        """All keys, including the leased ones."""
        return (*self.unleased_keys, *self.leased_keys)


def build_archive(
    items: Iterable[KeyValue], prefix: bytes, cluster: str, revision: int, exported_at: float
) -> KeyArchive:
    keys = tuple(items)
    unleased = tuple(kv for kv in keys if not kv.lease)
    leased = tuple(kv for kv in keys if kv.lease)
    return KeyArchive(
        prefix=prefix,
        unleased_keys=unleased,
        leased_keys=leased,
        cluster=cluster,
        revision=revision,
        exported_at=exported_at,
    )


def to_json(archive: KeyArchive) -> str:
    """Serialize the archive as JSON, in ASCII only so that any editor can handle it."""
    data = _header(archive)
    data["keys"] = [_entry(kv) for kv in archive.unleased_keys]
    if archive.leased_keys:
        data["leased"] = [_entry(kv) | {"lease": f"{kv.lease:x}"} for kv in archive.leased_keys]
    return json.dumps(data, indent=1) + "\n"


def to_yaml(archive: KeyArchive) -> str:
    """Serialize the archive as YAML, for reading and version control. Raises InvalidInput for binary data."""
    import yaml

    binary = next((kv for kv in archive.unleased_keys if not (is_text(kv.key) and is_text(kv.value))), None)
    if binary is not None or not is_text(archive.prefix):
        name = binary.name if binary is not None else printable(archive.prefix)
        text = _("{key} is binary, and YAML exports support only text.").format(key=name)
        raise InvalidInput(text, field="file", hint=_("Export to a .json file instead."))
    if flagged := next((kv for kv in archive.unleased_keys if kv.flags), None):
        text = _("{key} has flags, which YAML exports cannot hold.").format(key=flagged.name)
        raise InvalidInput(text, field="file", hint=_("Export to a .json file instead."))
    data = _header(archive)
    data["keys"] = {kv.key.decode(): kv.value.decode() for kv in archive.unleased_keys}
    return str(yaml.dump(data, Dumper=_dumper(), sort_keys=False, allow_unicode=True, width=1 << 20))


def _header(archive: KeyArchive) -> dict[str, Any]:
    exported_at = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(archive.exported_at))
    header = {
        "format": FORMAT,
        "version": VERSION,
        "cluster": archive.cluster,
        **encode_field("prefix", archive.prefix),
    }
    return header | {"revision": archive.revision, "made": exported_at}


def _dumper() -> Any:
    import yaml

    class Dumper(yaml.SafeDumper):  # type: ignore[misc, unused-ignore]  # writes multi-line text as a block
        pass

    def text(dumper: Any, value: str) -> Any:
        style = "|" if "\n" in value else None
        if "\x85" in value:  # YAML reads this character as a line break unless it is escaped
            style = '"'
        return dumper.represent_scalar("tag:yaml.org,2002:str", value, style=style)

    Dumper.add_representer(str, text)
    return Dumper


def _entry(kv: KeyValue) -> dict[str, Any]:
    revisions = {"mod_revision": kv.mod_revision, "create_revision": kv.create_revision, "key_version": kv.version}
    flags = {"flags": kv.flags} if kv.flags else {}
    return {**encode_field("key", kv.key), **encode_field("value", kv.value), **revisions, **flags}


def encode_field(name: str, data: bytes | None) -> dict[str, str]:
    """Encode a field as {name: text} or {name_base64: …}. Return {} for None."""
    if data is None:
        return {}
    if is_text(data):
        return {name: data.decode()}
    return {f"{name}_base64": base64.b64encode(data).decode("ascii")}


def parse_archive(text: str, name: str) -> KeyArchive:
    """Parse an export file; `name` is its file name. Raises InvalidInput, naming the invalid entry."""
    data = _decode_document(text, name)
    if data and isinstance(data, list):
        return _from_consul(data)
    if not isinstance(data, dict):
        raise _invalid_file_error(_("The top level of the file is not an object."))
    if "kvs" in data and "format" not in data:
        return _from_etcdctl(data)
    if data.get("format") != FORMAT:
        raise _invalid_file_error(_("The file's “format” field is not {format}.").format(format=FORMAT))
    if str(data.get("version")) != str(VERSION):
        text = _("The file has format version {version}, but the application supports version {known}.")
        hint = _("Use a newer version of the application.")
        raise InvalidInput(text.format(version=data.get("version"), known=VERSION), field="file", hint=hint)
    return _parse_document(data)


def _decode_document(text: str, name: str) -> Any:
    if name.lower().endswith(YAML_SUFFIXES):
        from nasclustergui.core.yaml_lines import YamlDocument  # slow to import

        try:
            return YamlDocument(text, MAX_YAML_VALUES).data  # scalars such as "no" and 3 stay strings
        except InvalidInput as error:
            raise _invalid_file_error(str(error)) from error
    try:
        check_json_limits(text.encode("utf-8", "replace"))
        return json.loads(text)
    except LimitExceeded as error:
        raise InvalidInput(_("{file} cannot be imported.").format(file=name), field="file", hint=str(error)) from error
    except ValueError as error:
        raise _invalid_file_error(str(error)) from error


def _parse_document(data: Mapping[str, Any]) -> KeyArchive:
    keys = data.get("keys")
    if isinstance(keys, dict):
        entries = tuple(KeyValue(_utf8(key), _utf8(value)) for key, value in keys.items())
    else:
        entries = tuple(_parse_entry(entry, n) for n, entry in enumerate(_require_list(keys), 1))
    leased = tuple(_parse_entry(entry, n) for n, entry in enumerate(_require_list(data.get("leased", [])), 1))
    _check_unique_keys(entries)
    prefix = _decode_field(data, "prefix", _("the header"))
    outside_prefix = next((kv for kv in (*entries, *leased) if not kv.key.startswith(prefix)), None)
    if outside_prefix is not None:
        text = _("{key} does not begin with the file's prefix {prefix}.")
        raise InvalidInput(text.format(key=outside_prefix.name, prefix=printable(prefix)), field="file")
    return KeyArchive(
        prefix=prefix,
        unleased_keys=entries,
        leased_keys=leased,
        cluster=str(data.get("cluster", "")),
        revision=_int_field(data, "revision"),
        exported_at=_export_time(data),
    )


def _parse_entry(entry: Any, number: int) -> KeyValue:
    entry_label = _("entry {n}").format(n=number)
    if not isinstance(entry, dict):
        raise _invalid_file_error(_("There is no key in {entry}.").format(entry=entry_label))
    try:
        lease = int(str(entry.get("lease", "0")), 16)
    except ValueError as error:
        raise _invalid_file_error(
            _("“lease” in {entry} is not a hexadecimal number.").format(entry=entry_label)
        ) from error
    return _with_revisions(
        entry,
        key=_decode_field(entry, "key", entry_label),
        value=_decode_field(entry, "value", entry_label),
        version_field="key_version",
        lease=lease,
    )


def _with_revisions(entry: Mapping[str, Any], key: bytes, value: bytes, version_field: str, lease: int) -> KeyValue:
    """Build a KeyValue with the entry's revision fields. `version_field` names the one that holds its version."""
    created = _int_field(entry, "create_revision")
    changed = _int_field(entry, "mod_revision")
    return KeyValue(
        key=key,
        value=value,
        create_revision=created,
        mod_revision=changed,
        version=_int_field(entry, version_field),
        lease=lease,
        flags=_flags(entry, key),
    )


def _flags(entry: Mapping[str, Any], key: bytes) -> int:
    flags = entry.get("flags", 0)
    if type(flags) is not int or not 0 <= flags <= MAX_FLAGS:
        raise _invalid_file_error(_("The flags of {key} are not an unsigned 64-bit number.").format(key=printable(key)))
    return flags


def _decode_field(entry: Mapping[str, Any], name: str, entry_label: str) -> bytes:
    if isinstance(text := entry.get(name), str):
        return _utf8(text)
    encoded = entry.get(f"{name}_base64")
    if not isinstance(encoded, str):
        raise _invalid_file_error(_("There is no “{name}” in {entry}.").format(name=name, entry=entry_label))
    try:
        return base64.b64decode(encoded, validate=True)
    except (binascii.Error, ValueError) as error:
        raise _invalid_file_error(
            _("“{name}_base64” in {entry} is not valid base64.").format(name=name, entry=entry_label)
        ) from error


def _utf8(text: Any) -> bytes:
    if isinstance(text, str):
        with contextlib.suppress(UnicodeEncodeError):  # JSON can contain a lone surrogate: "\\ud800"
            return text.encode()
    raise _invalid_file_error(_("A key or value is not text."))


def _require_list(value: Any) -> list[Any]:
    if not isinstance(value, list):
        raise _invalid_file_error(_("The file has no “keys” list."))
    return value


def _int_field(data: Mapping[str, Any], name: str) -> int:
    try:
        return int(data.get(name, 0))
    except TypeError, ValueError, OverflowError:  # OverflowError: "Infinity"
        return 0


def _export_time(data: Mapping[str, Any]) -> float:
    try:
        return float(calendar.timegm(time.strptime(str(data.get("made", "")), "%Y-%m-%dT%H:%M:%SZ")))
    except ValueError:
        return 0.0


def _from_etcdctl(data: Mapping[str, Any]) -> KeyArchive:
    """Parse etcdctl's JSON output, which has base64 keys and values and omits empty fields."""
    entries = []
    for number, entry in enumerate(_require_list(data["kvs"]), 1):
        entry_label = _("entry {n}").format(n=number)
        if not isinstance(entry, dict):
            raise _invalid_file_error(_("There is no key in {entry}.").format(entry=entry_label))
        plain = {"key_base64": entry.get("key"), "value_base64": entry.get("value", "")}
        key, value = (_decode_field(plain, name, entry_label) for name in ("key", "value"))
        entries.append(_with_revisions(entry, key, value, version_field="version", lease=_int_field(entry, "lease")))
    header = data.get("header")
    revision = _int_field(header, "revision") if isinstance(header, dict) else 0
    return _archive_under_common_prefix(entries, revision)


def _from_consul(data: list[Any]) -> KeyArchive:
    """Parse the output of `consul kv export`, which has base64 values and keys without the leading "/"."""
    entries = []
    for number, entry in enumerate(data, 1):
        entry_label = _("entry {n}").format(n=number)
        if not isinstance(entry, dict):
            raise _invalid_file_error(_("There is no key in {entry}.").format(entry=entry_label))
        key = b"/" + _decode_field(entry, "key", entry_label)
        value = _decode_field({"value_base64": entry.get("value")}, "value", entry_label)
        entries.append(KeyValue(key, value, flags=_flags(entry, key)))
    return _archive_under_common_prefix(entries, revision=0)


def _archive_under_common_prefix(entries: list[KeyValue], revision: int) -> KeyArchive:
    _check_unique_keys(entries)
    first, last = (order((kv.key for kv in entries), default=b"") for order in (min, max))
    prefix = first[: first.rfind(b"/", 0, common_prefix_length(first, last)) + 1]  # the common prefix, up to a "/"
    return build_archive(items=entries, prefix=prefix, cluster="", revision=revision, exported_at=0.0)


def _check_unique_keys(keys: Iterable[KeyValue]) -> None:
    seen: set[bytes] = set()
    for kv in keys:
        if not kv.key:
            raise _invalid_file_error(_("A key is empty."))
        if kv.key in seen:
            raise _invalid_file_error(_("The key {key} occurs twice.").format(key=kv.name))
        seen.add(kv.key)


def _invalid_file_error(reason: str) -> InvalidInput:
    return InvalidInput(_("This is not a key export file."), field="file", hint=reason)


_UNSAFE_CHARACTERS = re.compile(r"[^A-Za-z0-9._-]+")


def backup_folder() -> Path:
    return data_dir() / "backups"


def suggest_file_name(cluster: str, prefix: bytes, at: float | None = None) -> str:
    """Return a timestamped file name such as "lab-cluster-config-20261123-031502.json"."""
    parts = [_UNSAFE_CHARACTERS.sub("-", part).strip("-.") for part in (cluster, printable(prefix))]
    return "-".join([*(word for word in parts if word), time.strftime("%Y%m%d-%H%M%S", time.localtime(at))]) + ".json"


def save_archive(path: Path, archive: KeyArchive) -> int:
    """Write the archive atomically, readable only by its owner, and return its size in bytes. Raises InvalidInput."""
    if path.exists() and not path.is_dir() and not path.is_file():  # root would otherwise replace /dev/stdout
        text = _("{file} is a device or a pipe, not a regular file.").format(file=path)
        raise InvalidInput(text, field="file", hint=_("Choose another file. Nothing was changed."))
    text = to_yaml(archive) if path.name.lower().endswith(YAML_SUFFIXES) else to_json(archive)
    if len(text.encode()) > MAX_FILE_BYTES or len(archive.all_keys) > MAX_KEYS:
        text = _("This export would be too large to import: a file may hold at most {size} and {n} keys.")
        hint = _("Export narrower prefixes one at a time. Nothing was changed.")
        raise InvalidInput(
            text.format(size=format_size(MAX_FILE_BYTES), n=format_count(MAX_KEYS)), field="file", hint=hint
        )
    try:
        write_private(path, text)
    except OSError as error:
        text = _("{file} cannot be written: {reason}.").format(file=path, reason=os_error_text(error))
        hint = _("Choose another file. Nothing was changed.")
        raise InvalidInput(text, field="file", hint=hint, details=repr(error)) from error
    return len(text.encode())


def load_archive(path: Path) -> KeyArchive:
    """Read and validate an export file. Raises InvalidInput."""
    try:
        if (file_size := path.stat().st_size) > MAX_FILE_BYTES:
            text = _("{file} is {size}; the limit for key export files is {maximum}.")
            raise InvalidInput(
                text.format(file=path, size=format_size(file_size), maximum=format_size(MAX_FILE_BYTES)), field="file"
            )
        content = read_limited(path, MAX_FILE_BYTES, allow_pipes=True)
    except OSError as error:
        text = _("{file} cannot be read: {reason}.").format(file=path, reason=os_error_text(error))
        raise InvalidInput(text, field="file") from error
    return parse_archive(decode_text(content, str(path)), path.name)
