"""Read single objects directly from the API server, which unlike a watch is never behind."""

from http import HTTPStatus
from typing import Any

from nasclustergui.core.errors import NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.remote.kubernetes.client import ApiError, KubernetesClient
from nasclustergui.subsystems.k3s.model import ObjectRef


def get_if_exists(client: KubernetesClient, path: str, job: Job) -> dict[str, Any]:
    """Return the object at an API path, or {} if there is none."""
    try:
        return dict(client.get(path, job))
    except ApiError as error:
        if error.status == HTTPStatus.NOT_FOUND:
            return {}
        raise


def get_object(client: KubernetesClient, ref: ObjectRef, job: Job) -> dict[str, Any]:
    """Return the object, or raise NotFound."""
    if found := get_if_exists(client, ref.api_path, job):
        return found
    raise NotFound(_("{kind} {name} does not exist.").format(kind=ref.kind, name=ref.full_name))
