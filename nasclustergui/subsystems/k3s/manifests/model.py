"""Manifests, and what applying them would change."""

import json
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from functools import cached_property
from typing import NamedTuple

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import FileChange
from nasclustergui.core.yaml_lines import YamlPath
from nasclustergui.subsystems.k3s.model import ObjectRef
from nasclustergui.subsystems.k3s.redaction import JsonObject

FIELD_MANAGER = "nasclustergui"
DEFAULT_NAMESPACE = "default"
CUSTOM_RESOURCE_DEFINITION = "CustomResourceDefinition"
LAST_APPLIED_ANNOTATION = "kubectl.kubernetes.io/last-applied-configuration"
_SERVER_METADATA = ("uid", "resourceVersion", "generation", "creationTimestamp", "managedFields", "selfLink")
_SERVER_ANNOTATIONS = (
    LAST_APPLIED_ANNOTATION,
    "deployment.kubernetes.io/revision",
    "deprecated.daemonset.template.generation",
)
_SPECIAL_IN_YAML = re.compile("[\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff]")


@dataclass(frozen=True)
class ManifestFile:
    name: str
    content: bytes = field(repr=False)


class ManifestProblem(NamedTuple):
    """Why a manifest is refused."""

    file: str
    line: int
    text: str

    def __str__(self) -> str:
        return f"{self.file}:{self.line}: {self.text}"


class InvalidManifests(InvalidInput):
    def __init__(self, problems: Sequence[ManifestProblem], *, hint: str = "") -> None:
        first, _newline, others = "\n".join(map(str, problems)).partition("\n")
        super().__init__(first, field="files", hint=hint, details=others)
        self.problems = problems


@dataclass(frozen=True)
class Manifest:
    """One object of a file. `line_numbers` covers the whole file, in which the object is at `root`."""

    file: str
    body: JsonObject = field(repr=False)
    root: YamlPath
    line_numbers: Mapping[YamlPath, int] = field(repr=False)

    @property
    def ref(self) -> ObjectRef:
        return ref_of(self.body)

    def problem_at(self, text: str, path: YamlPath = ()) -> ManifestProblem:
        """Return a problem at the line of a field, or of its nearest ancestor."""
        path = (*self.root, *path)
        while path not in self.line_numbers:
            path = path[:-1]
        return ManifestProblem(self.file, self.line_numbers[path], text)

    def error_at(self, text: str, path: YamlPath = ()) -> InvalidManifests:
        return InvalidManifests([self.problem_at(text, path)])


@dataclass(frozen=True)
class ApplyRequest:
    """What to apply. `namespace` is for the objects that name none; if it is given, no object may name another."""

    manifests: tuple[Manifest, ...]
    namespace: str = ""
    force_conflicts: bool = False


class ChangeKind(StrEnum):
    CREATE = "create"
    UPDATE = "update"
    UNCHANGED = "unchanged"

    @property
    def label(self) -> str:
        labels = {ChangeKind.CREATE: _("New"), ChangeKind.UPDATE: _("Changed"), ChangeKind.UNCHANGED: _("Unchanged")}
        return labels[self]


@dataclass(frozen=True)
class ObjectChange:
    """The result of one object's dry run.

    Attributes:
        yaml_change: The object before and after, with secret values hidden. None if it is unchanged.
        conflicts: The fields that are taken from other field managers.
        depends_on_uncreated_object: Whether the dry run was incomplete, because it depends on an object
            that is yet to be created.
        also_managed_by_kubectl: Whether a client-side `kubectl apply` manages it too.
        deletes_claims: Whether it scales down a stateful set whose volume claims are deleted with their pods.
        claimed_ports: The TCP ports of the nodes that it starts to take.
    """

    manifest: Manifest
    kind: ChangeKind
    yaml_change: FileChange | None = None
    conflicts: tuple[ManifestProblem, ...] = ()
    warnings: tuple[str, ...] = ()
    depends_on_uncreated_object: bool = False
    also_managed_by_kubectl: bool = False
    deletes_claims: bool = False
    claimed_ports: tuple[int, ...] = ()

    @property
    def ref(self) -> ObjectRef:
        return self.manifest.ref

    @cached_property
    def diff(self) -> tuple[str, ...]:
        return self.yaml_change.diff() if self.yaml_change else ()


class CutOffService(NamedTuple):
    """A service that selects ready pods now, and would select no pod afterwards."""

    ref: ObjectRef
    ready_pods: int


@dataclass(frozen=True)
class ApplyPreview:
    """The dry run of a request on the profile node `server`, in the order in which the objects are applied."""

    request: ApplyRequest
    server: str
    objects: tuple[ObjectChange, ...]
    cut_off_services: tuple[CutOffService, ...] = ()

    @property
    def changes(self) -> tuple[ObjectChange, ...]:
        return tuple(change for change in self.objects if change.kind is not ChangeKind.UNCHANGED)


def ref_of(body: JsonObject) -> ObjectRef:
    return ObjectRef(body["kind"], body["metadata"].get("namespace", ""), body["metadata"]["name"])


def without_server_fields(body: JsonObject) -> JsonObject:
    """Return the object without its status and the metadata that Kubernetes maintains."""
    metadata = {name: value for name, value in body["metadata"].items() if name not in _SERVER_METADATA}
    annotations = metadata.pop("annotations", {})
    if kept := {name: value for name, value in annotations.items() if name not in _SERVER_ANNOTATIONS}:
        metadata["annotations"] = kept
    return {name: value for name, value in body.items() if name != "status"} | {"metadata": metadata}


def encode_object(body: JsonObject) -> bytes:
    """Return JSON that means the same as YAML, which is how the API server reads it. Raises ValueError."""
    text = json.dumps(body, ensure_ascii=False, allow_nan=False)
    return _SPECIAL_IN_YAML.sub(lambda match: f"\\u{ord(match[0]):04x}", text).encode() + b"\n"
