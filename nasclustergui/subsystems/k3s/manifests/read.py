"""Find out with a server-side dry run what applying manifests would change."""

import re
from dataclasses import replace
from http import HTTPStatus

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.remote.kubernetes.client import ApiError, KubernetesClient
from nasclustergui.subsystems.k3s.manifests.api import ApplyApi, DryRun, UnknownKind
from nasclustergui.subsystems.k3s.manifests.claimed_ports import newly_claimed_ports
from nasclustergui.subsystems.k3s.manifests.cut_off_services import read_cut_off_services
from nasclustergui.subsystems.k3s.manifests.diff import redact_secret_values, yaml_diff
from nasclustergui.subsystems.k3s.manifests.model import (
    CUSTOM_RESOURCE_DEFINITION,
    DEFAULT_NAMESPACE,
    LAST_APPLIED_ANNOTATION,
    ApplyPreview,
    ApplyRequest,
    ChangeKind,
    InvalidManifests,
    Manifest,
    ManifestProblem,
    ObjectChange,
    without_server_fields,
)
from nasclustergui.subsystems.k3s.manifests.rejections import conflicts_of, problems_of
from nasclustergui.subsystems.k3s.model import Kind, ObjectRef
from nasclustergui.subsystems.k3s.redaction import JsonObject

# Other objects are refused while these do not exist, so they are applied first, in this order.
_PREREQUISITES = (Kind.NAMESPACE, CUSTOM_RESOURCE_DEFINITION, "ServiceAccount", "PriorityClass", "RuntimeClass")
# Matches `namespaces "shop" not found` and `no PriorityClass with name high was found`.
_MISSING_OBJECT = re.compile(r'(?:(\w+) "|no (\w+) with name )([^\s"]+)(?:" not| was) found')


def preview_apply(client: KubernetesClient, request: ApplyRequest, job: Job) -> ApplyPreview:
    """Run the dry run. Raises InvalidManifests with the problems of all objects, or another NasError."""
    previewer = _Previewer(ApplyApi(client, job), request.namespace)
    problems: list[ManifestProblem] = []
    for manifest in sorted(request.manifests, key=_apply_order):
        try:
            previewer.add(manifest)
        except InvalidManifests as error:
            problems += error.problems
    if problems:
        raise InvalidManifests(sorted(problems))
    cut_off = tuple(read_cut_off_services(client, previewer.dry_runs, job))
    return ApplyPreview(request, server=client.name, objects=tuple(previewer.objects), cut_off_services=cut_off)


def _apply_order(manifest: Manifest) -> int:
    kind = manifest.ref.kind
    return _PREREQUISITES.index(kind) if kind in _PREREQUISITES else len(_PREREQUISITES)


class _Previewer:
    def __init__(self, api: ApplyApi, namespace: str) -> None:
        self._api = api
        self._namespace = namespace
        self._seen: set[tuple[str, ObjectRef]] = set()
        self.objects: list[ObjectChange] = []
        self.dry_runs: list[DryRun] = []  # Of the objects that change

    def add(self, manifest: Manifest) -> None:
        try:
            manifest = self._assign_namespace(manifest, is_namespaced=self._api.is_namespaced(manifest.body))
        except UnknownKind as error:
            scope = self._scope_of_new_kind(manifest.body)
            if not scope:
                raise manifest.error_at(str(error), ("apiVersion",)) from None
            manifest = self._assign_namespace(manifest, is_namespaced=scope == "Namespaced")
            self.objects.append(replace(_creation(manifest), depends_on_uncreated_object=True))
            return
        try:
            self.objects.append(self._compare(manifest))
        except ApiError as error:
            if not self._is_about_new_object(error):
                raise InvalidManifests(problems_of(error, manifest)) from None
            ports = newly_claimed_ports(live={}, resulting=self._validate_in_default_namespace(manifest))
            self.objects.append(replace(_creation(manifest), depends_on_uncreated_object=True, claimed_ports=ports))

    def _assign_namespace(self, manifest: Manifest, *, is_namespaced: bool) -> Manifest:
        """Give the object its namespace, and refuse it if it has appeared before."""
        namespace = manifest.ref.namespace or self._namespace or DEFAULT_NAMESPACE
        if is_namespaced and self._namespace not in ("", namespace):
            text = _("The object is in namespace {actual}, not in {selected}.")
            text = text.format(actual=namespace, selected=self._namespace)
            raise manifest.error_at(text, ("metadata", "namespace"))
        manifest = replace(manifest, body=_in_namespace(manifest.body, namespace if is_namespaced else ""))
        identity = (manifest.body["apiVersion"].rpartition("/")[0], manifest.ref)
        if identity in self._seen:
            text = _("{object} is defined twice.").format(object=manifest.ref.kind_and_name)
            raise manifest.error_at(text)
        self._seen.add(identity)
        return manifest

    def _compare(self, manifest: Manifest) -> ObjectChange:
        conflicts: tuple[ManifestProblem, ...] = ()
        try:
            dry_run = self._api.dry_run(manifest.body, force=False)
        except ApiError as error:
            conflicts = conflicts_of(error, manifest)
            if not conflicts:
                raise
            dry_run = self._api.dry_run(manifest.body, force=True)
        warnings = tuple(redact_secret_values(warning, manifest.body) for warning in dry_run.warnings)
        if not dry_run.is_unchanged:
            self.dry_runs.append(dry_run)
        ports = newly_claimed_ports(dry_run.live_object, dry_run.resulting_object)
        if not dry_run.live_object:
            return replace(_creation(manifest), warnings=warnings, claimed_ports=ports)
        label = manifest.ref.kind_and_name
        metadata = dry_run.live_object["metadata"]
        if "deletionTimestamp" in metadata:
            raise manifest.error_at(_("{object} is being deleted.").format(object=label))
        change = ObjectChange(
            manifest,
            ChangeKind.UNCHANGED,
            also_managed_by_kubectl=LAST_APPLIED_ANNOTATION in metadata.get("annotations", {}),
        )
        if dry_run.is_unchanged:
            return change
        yaml = yaml_diff(
            label, without_server_fields(dry_run.live_object), without_server_fields(dry_run.resulting_object)
        )
        return replace(
            change,
            kind=ChangeKind.UPDATE,
            yaml_change=yaml,
            conflicts=conflicts,
            warnings=warnings,
            deletes_claims=_deletes_claims(dry_run),
            claimed_ports=ports,
        )

    def _scope_of_new_kind(self, body: JsonObject) -> str:
        """Return the scope of a kind that the manifests define, or "" if they do not."""
        for change in self.objects:
            if change.ref.kind == CUSTOM_RESOURCE_DEFINITION:
                spec = change.manifest.body.get("spec", {})
                versions = [f"{spec.get('group')}/{version['name']}" for version in spec.get("versions", ())]
                if spec.get("names", {}).get("kind") == body["kind"] and body["apiVersion"] in versions:
                    return str(spec.get("scope", ""))
        return ""

    def _is_about_new_object(self, error: ApiError) -> bool:
        missing = _MISSING_OBJECT.search(error.stderr)
        if missing is None:
            return False
        resource_name, kind, name = missing.groups()
        resource = (resource_name or kind).lower()
        created = (change.ref for change in self.objects if change.kind is ChangeKind.CREATE)
        return any(ref.name == name and resource.startswith(ref.kind.lower()) for ref in created)

    def _validate_in_default_namespace(self, manifest: Manifest) -> JsonObject:
        """Find invalid values although the object's own namespace does not exist yet. Return the result, or {}."""
        try:
            return self._api.dry_run_creation(_in_namespace(manifest.body, DEFAULT_NAMESPACE))
        except ApiError as error:
            if error.status == HTTPStatus.UNPROCESSABLE_ENTITY and "ValidatingAdmissionPolicy" not in error.stderr:
                raise InvalidManifests(problems_of(error, manifest)) from None
            return {}


def _deletes_claims(dry_run: DryRun) -> bool:
    if (dry_run.resulting_object["apiVersion"], dry_run.resulting_object["kind"]) != ("apps/v1", Kind.STATEFUL_SET):
        return False
    spec = dry_run.resulting_object["spec"]
    policy = spec.get("persistentVolumeClaimRetentionPolicy", {}).get("whenScaled")
    return bool(policy == "Delete" and spec["replicas"] < dry_run.live_object["spec"]["replicas"])


def _creation(manifest: Manifest) -> ObjectChange:
    yaml = yaml_diff(manifest.ref.kind_and_name, old={}, new=manifest.body)
    return ObjectChange(manifest, ChangeKind.CREATE, yaml)


def _in_namespace(body: JsonObject, namespace: str) -> JsonObject:
    metadata = {**body["metadata"], "namespace": namespace}
    if not namespace:
        del metadata["namespace"]
    return {**body, "metadata": metadata}
