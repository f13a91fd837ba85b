"""Turn YAML and JSON files into manifests."""

import json
import re
from base64 import b64encode
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Any

from nasclustergui.core.i18n import _
from nasclustergui.core.json_limits import LimitExceeded, check_json_limits
from nasclustergui.core.text_encoding import InvalidEncoding, decode_text
from nasclustergui.core.units import format_size
from nasclustergui.core.yaml_limits import DEFAULT_MAX_YAML_VALUES
from nasclustergui.core.yaml_lines import InvalidYaml, YamlPath
from nasclustergui.subsystems.k3s.manifests.kubectl_yaml import KubectlYaml
from nasclustergui.subsystems.k3s.manifests.model import (
    InvalidManifests,
    Manifest,
    ManifestFile,
    ManifestProblem,
    encode_object,
    without_server_fields,
)
from nasclustergui.subsystems.k3s.model import Kind
from nasclustergui.subsystems.k3s.redaction import JsonObject

MAX_TOTAL_MANIFEST_BYTES = 8 * 2**20  # of all files together
MAX_OBJECTS = 500
_API_VERSION = re.compile(r"([a-z0-9][a-z0-9.-]*/)?[a-z0-9][a-z0-9-]*")
_NAME = re.compile(r"(?!\.\.?\Z)[^/%\x00-\x1f]{1,253}")
_NON_WHITESPACE = re.compile(r"\S")

_Documents = tuple[list[Any], Mapping[YamlPath, int]]


def parse_manifests(files: Iterable[ManifestFile]) -> tuple[Manifest, ...]:
    """Return the objects of all files. Raises InvalidManifests, also if there is none."""
    manifests: list[Manifest] = []
    total_bytes = 0
    name = ""
    for file in files:
        name = file.name
        total_bytes += len(file.content)
        if total_bytes > MAX_TOTAL_MANIFEST_BYTES:
            raise _file_error(
                name, _("The manifests are larger than {size}.").format(size=format_size(MAX_TOTAL_MANIFEST_BYTES))
            )
        documents, lines = _parse_documents(file)
        for index, document in enumerate(documents):
            for manifest in _flatten(Manifest(name, _without_nulls(document), root=(index,), line_numbers=lines)):
                if len(manifests) == MAX_OBJECTS:
                    text = _("At most {n} objects can be applied at once.").format(n=MAX_OBJECTS)
                    raise manifest.error_at(text)
                manifests.append(_normalize(manifest))
    if not manifests:
        raise _file_error(name, _("There are no objects to apply."))
    return tuple(manifests)


def _file_error(name: str, text: str, line: int = 1) -> InvalidManifests:
    return InvalidManifests([ManifestProblem(name, line, text)])


def _parse_documents(file: ManifestFile) -> _Documents:
    try:
        text = decode_text(file.content).removesuffix("\n") + "\n"  # kubectl completes the last line too
    except InvalidEncoding as error:
        raise _file_error(file.name, error.reason, error.line) from None
    try:
        if text.lstrip().startswith("{") and (documents := _parse_json(text)):
            return documents
        stream = KubectlYaml(text)
    except LimitExceeded as error:
        raise _file_error(file.name, str(error)) from None
    except InvalidYaml as error:
        line, reason = error.first
        if "{{" in "".join(text.split("\n")[line - 1 : line]):
            reason = _("This looks like a template. Render it first, for example with “helm template”.")
        raise _file_error(file.name, reason, line) from None
    return stream.data or [], stream.line_numbers


def _parse_json(text: str) -> _Documents | None:
    """Parse JSON objects in a row. Return None if the text is not JSON; it may still be YAML."""
    check_json_limits(text.encode(), DEFAULT_MAX_YAML_VALUES)
    decoder = json.JSONDecoder()
    documents: list[Any] = []
    lines: dict[YamlPath, int] = {}
    line = 1
    start = end = 0
    while following := _NON_WHITESPACE.search(text, end):
        if following[0] != "{":
            return None
        line += text.count("\n", start, following.start())
        start = following.start()
        try:
            document, end = decoder.raw_decode(text, start)
        except ValueError:
            return None
        lines[(len(documents),)] = line
        documents.append(document)
    return documents, lines


def _without_nulls(value: Any) -> Any:
    """Drop the fields without a value, as `kubectl apply` does."""
    if isinstance(value, dict):
        return {name: _without_nulls(item) for name, item in value.items() if item is not None}
    return [_without_nulls(item) for item in value] if isinstance(value, list) else value


def _flatten(manifest: Manifest) -> Iterator[Manifest]:
    """Yield the document, or the items of a list. Those of a typed list such as PodList need no kind."""
    body: Any = manifest.body
    if body is None:
        return
    if not isinstance(body, dict) or not all(isinstance(body.get(name), str) for name in ("apiVersion", "kind")):
        raise manifest.error_at(_("This is not a Kubernetes object: it needs apiVersion and kind."))
    if not body["kind"].endswith("List") or not isinstance(body.get("items"), list):
        yield manifest
        return
    item_kind = body["kind"].removesuffix("List")
    defaults = {"apiVersion": body["apiVersion"], "kind": item_kind} if item_kind else {}
    for index, item in enumerate(body["items"]):
        item_body = defaults | item if isinstance(item, dict) else item
        yield from _flatten(replace(manifest, body=item_body, root=(*manifest.root, "items", index)))


def _normalize(manifest: Manifest) -> Manifest:
    """Check what the application itself relies on, and remove what an export of another cluster contains."""
    body = manifest.body
    if body["apiVersion"].startswith("kustomize.config.k8s.io/"):
        raise manifest.error_at(_("Render a kustomization first, with “kubectl kustomize”."))
    metadata = body.get("metadata")
    if not isinstance(metadata, dict) or "name" not in metadata:
        raise manifest.error_at(_("The object needs metadata.name."), ("metadata",))
    _require_match(manifest, _API_VERSION, body["apiVersion"], ("apiVersion",))
    _require_match(manifest, _NAME, metadata["name"], ("metadata", "name"))
    if metadata.get("namespace", "") != "":
        _require_match(manifest, _NAME, metadata["namespace"], ("metadata", "namespace"))
    _require_strings(manifest, metadata.get("annotations", {}), ("metadata", "annotations"))
    try:
        encode_object(body)
    except ValueError:
        raise manifest.error_at(_("The object contains an invalid number or character.")) from None
    if (body["apiVersion"], body["kind"]) == ("v1", Kind.SECRET):
        body = _with_encoded_data(manifest)
    return replace(manifest, body=without_server_fields(body))


def _require_match(manifest: Manifest, pattern: re.Pattern[str], value: object, path: YamlPath) -> None:
    _require_strings(manifest, {path[-1]: value}, path[:-1])
    if not pattern.fullmatch(str(value)):
        raise manifest.error_at(_("The value of “{name}” is not valid.").format(name=path[-1]), path)


def _require_strings(manifest: Manifest, entries: object, path: YamlPath) -> None:
    if not isinstance(entries, dict):
        raise manifest.error_at(_("The value of “{name}” is not valid.").format(name=path[-1]), path)
    for name, value in entries.items():
        if not isinstance(value, str):
            text = _("The value of “{name}” must be text. Put it in quotes.").format(name=name)
            raise manifest.error_at(text, (*path, name))


def _with_encoded_data(secret: Manifest) -> JsonObject:
    """Move stringData to data. Server-side apply would neither remove its entries later nor detect conflicts."""
    body = dict(secret.body)
    for section in ("data", "stringData"):
        _require_strings(secret, body.get(section, {}), (section,))
    if plain := body.pop("stringData", None):
        body["data"] = body.get("data", {}) | {name: b64encode(text.encode()).decode() for name, text in plain.items()}
    return body
