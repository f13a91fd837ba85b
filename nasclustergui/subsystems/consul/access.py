"""Find out what the ACL token may read. Without rights, Consul's lists are empty and not refused."""

from http import HTTPStatus

from nasclustergui.core.job import Job
from nasclustergui.remote.consul.client import ConsulClient
from nasclustergui.remote.consul.errors import ConsulError, is_missing_endpoint
from nasclustergui.remote.consul.kv_format import translate_parse_errors
from nasclustergui.subsystems.consul.model import AclResource, TokenAccess

AUTHORIZE_PATH = "/v1/internal/acl/authorize"  # Undocumented; Consul's web UI uses it.
GLOBAL_MANAGEMENT_POLICY = "00000000-0000-0000-0000-000000000001"


def read_token_access(client: ConsulClient, job: Job, datacenter: str = "") -> TokenAccess:
    """Raises ConsulError if Consul does not know the token."""
    with translate_parse_errors():
        try:
            return _authorize(client, job, datacenter)
        except ConsulError as error:
            if not is_missing_endpoint(error):
                raise
        return _access_from_policies(client, job, datacenter)


def _authorize(client: ConsulClient, job: Job, datacenter: str) -> TokenAccess:
    """Ask about the empty name, which only a rule for all names covers."""
    response = client.request(
        "POST",
        AUTHORIZE_PATH,
        job,
        query={"dc": datacenter},
        body=[{"Resource": resource, "Access": "read"} for resource in AclResource],
        allowed_statuses=(HTTPStatus.UNAUTHORIZED,),
        idempotent=True,
    )
    if response.status == HTTPStatus.UNAUTHORIZED:
        return TokenAccess()
    allowed = {answer["Resource"] for answer in response.json() if answer["Allow"]}
    restricted = tuple(resource for resource in AclResource if resource not in allowed)
    return TokenAccess(acls_enabled=True, has_token=bool(client.token(job)), restricted_resources=restricted)


def _access_from_policies(client: ConsulClient, job: Job, datacenter: str) -> TokenAccess:
    """Use the documented API, which names a token's policies but not their rules."""
    has_token = bool(client.token(job))
    allowed_statuses = (HTTPStatus.UNAUTHORIZED,) if has_token else (HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN)
    response = client.request(
        "GET", "/v1/acl/token/self", job, query={"dc": datacenter, "stale": True}, allowed_statuses=allowed_statuses
    )
    if response.status == HTTPStatus.UNAUTHORIZED:
        return TokenAccess()
    policies = response.json().get("Policies") if response.status == HTTPStatus.OK else None
    if [policy["ID"] for policy in policies or ()] == [GLOBAL_MANAGEMENT_POLICY]:
        return TokenAccess(acls_enabled=True, has_token=has_token)
    return TokenAccess(
        acls_enabled=True, has_token=has_token, restricted_resources=tuple(AclResource), rights_unknown=True
    )
