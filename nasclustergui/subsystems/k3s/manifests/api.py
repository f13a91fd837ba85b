"""Server-side apply for objects of any kind."""

from typing import NamedTuple
from urllib.parse import quote

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.remote.kubernetes.client import ApiResponse, KubernetesClient
from nasclustergui.subsystems.k3s.manifests.model import (
    FIELD_MANAGER,
    encode_object,
    ref_of,
    without_server_fields,
)
from nasclustergui.subsystems.k3s.queries import get_if_exists
from nasclustergui.subsystems.k3s.redaction import JsonObject

_APPLY_SECONDS = 45.0  # An admission webhook may take 30.
_DRY_RUN_ATTEMPTS = 4


class UnknownKind(InvalidInput):
    """The cluster does not serve this kind in this API version."""


class DryRun(NamedTuple):
    """An object as it is, or {} if it does not exist, and as it would be."""

    live_object: JsonObject
    resulting_object: JsonObject
    warnings: tuple[str, ...]

    @property
    def is_unchanged(self) -> bool:
        return bool(self.live_object) and without_server_fields(self.live_object) == without_server_fields(
            self.resulting_object
        )


class ApplyApi:
    """The requests of one operation. They raise UnknownKind, and whatever the client raises."""

    def __init__(self, client: KubernetesClient, job: Job) -> None:
        self._client = client
        self._job = job
        self._resources: dict[str, list[JsonObject]] = {}

    def is_namespaced(self, body: JsonObject) -> bool:
        return bool(self._resource(body)["namespaced"])

    def apply(self, body: JsonObject, *, force: bool, dry_run: bool = False) -> ApiResponse:
        query = {"fieldManager": FIELD_MANAGER, "fieldValidation": "Strict", "force": str(force).lower()}
        if dry_run:
            query["dryRun"] = "All"
        return self._client.request(
            "PATCH",
            self._object_path(body),
            self._job,
            query=query,
            body=encode_object(body),
            content_type="application/apply-patch+yaml",
            timeout_seconds=_APPLY_SECONDS,
        )

    def dry_run(self, body: JsonObject, *, force: bool) -> DryRun:
        """Compare the object with its dry run, and repeat that if a controller changed it in between."""
        for _attempt in range(_DRY_RUN_ATTEMPTS):
            response = self.apply(body, force=force, dry_run=True)
            result = response.json()
            live = get_if_exists(self._client, self._object_path(body), self._job)
            if not live or live["metadata"].get("resourceVersion") == result["metadata"].get("resourceVersion"):
                break
        warnings = (header.partition('"')[2].removesuffix('"').replace('\\"', '"') for header in response.warnings)
        return DryRun(live, result, tuple(warnings))

    def dry_run_creation(self, body: JsonObject) -> JsonObject:
        """Return the object as it would be created."""
        path = self._collection_path(body)
        return dict(self._client.request("POST", path, self._job, query={"dryRun": "All"}, body=body).json())

    def _object_path(self, body: JsonObject) -> str:
        return f"{self._collection_path(body)}/{quote(ref_of(body).name, safe='')}"

    def _collection_path(self, body: JsonObject) -> str:
        scope = f"/namespaces/{quote(ref_of(body).namespace, safe='')}" if self.is_namespaced(body) else ""
        return f"{_version_path(body)}{scope}/{self._resource(body)['name']}"

    def _resource(self, body: JsonObject) -> JsonObject:
        path = _version_path(body)
        if path not in self._resources:
            self._resources[path] = get_if_exists(self._client, path, self._job).get("resources", [])
        for resource in self._resources[path]:
            if resource["kind"] == body["kind"] and "/" not in resource["name"]:
                return resource
        text = _("The cluster has no kind “{kind}” in API version {version}.")
        raise UnknownKind(text.format(kind=body["kind"], version=body["apiVersion"]))


def _version_path(body: JsonObject) -> str:
    version = body["apiVersion"]
    return f"/apis/{version}" if "/" in version else f"/api/{version}"
