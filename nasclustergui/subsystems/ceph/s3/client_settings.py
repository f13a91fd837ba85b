"""The settings with which the AWS CLI, rclone and restic reach the object store."""

import re
import shlex
from collections.abc import Callable
from dataclasses import dataclass

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.secret import Secret
from nasclustergui.core.text import printable
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.s3.routing import gateways_of_zone, is_local, listener_url

SECRET_PLACEHOLDER = "YOUR_SECRET_KEY"


@dataclass(frozen=True)
class ClientAccess:
    """What a client needs.

    Attributes:
        name: The name of the profile or remote.
        ca_certificate: The PEM certificate that clients must trust, or "".
        region: The zonegroup. The gateways refuse to create buckets in another one.
        secret: None unless the key has just been created.
        ca_path: Where the CA certificate has been saved, if that is known.
    """

    name: str
    url: str
    ca_certificate: str
    region: str
    key_id: str
    bucket: str
    secret: Secret | None = None
    ca_path: str = ""

    @property
    def ca_file(self) -> str:
        return f"{self.name}-ca.pem"

    @property
    def ca_location(self) -> str:
        """The path of the CA certificate or a placeholder for it; "" if clients need none."""
        return (self.ca_path or f"/PATH/TO/{self.ca_file}") if self.ca_certificate else ""

    @property
    def secret_text(self) -> str:
        return self.secret.reveal() if self.secret else SECRET_PLACEHOLDER


def endpoint_url(state: CephState) -> str:
    """Return the endpoint that the setup has recorded, or else a gateway's own address; "" if none is known."""
    listeners = [each for gateway in gateways_of_zone(state) for each in gateway.listeners if not is_local(each)]
    listeners.sort(key=lambda listener: not listener.uses_tls)
    return state.gateway_service.url or next(map(listener_url, listeners), "")


def region_of(state: CephState) -> str:
    zone = state.object_store.zone
    return zone.zonegroup if zone and zone.zonegroup else "default"


def client_access(
    state: CephState, cluster: str, user_id: str, *, bucket: str = "", key_id: str = "", secret: Secret | None = None
) -> ClientAccess:
    """Return the settings for a user's key and bucket, by default its first ones. What is unknown is a placeholder."""
    store = state.object_store
    user = store.user(user_id)
    if user and not key_id:
        key_id = next((key.id for key in user.own_keys), "")
    bucket = bucket or next((each.name for each in store.buckets_of(user_id)), "BUCKET")
    if not key_id:
        raise InvalidInput(_("{user} has no key.").format(user=user_id), hint=_("Create a key first."))
    return ClientAccess(
        name=re.sub(r"[^A-Za-z0-9_]+", "-", cluster).strip("-") or "ceph",
        url=endpoint_url(state) or "https://GATEWAY",
        ca_certificate=state.gateway_service.ca_certificate,
        region=region_of(state),
        key_id=printable(key_id),
        bucket=printable(bucket.rpartition("/")[2]),
        secret=secret,
    )


def _aws_cli(access: ClientAccess) -> list[str]:
    return [
        "# ~/.aws/config",
        f"[profile {access.name}]",
        f"endpoint_url = {access.url}",
        f"region = {access.region}",
        *([f"ca_bundle = {access.ca_location}"] if access.ca_location else []),
        "request_checksum_calculation = when_required",  # Over TLS, older gateways refuse the default's trailers.
        "response_checksum_validation = when_required",
        "s3 =",
        "  addressing_style = path",
        "",
        "# ~/.aws/credentials",
        f"[{access.name}]",
        f"aws_access_key_id = {access.key_id}",
        f"aws_secret_access_key = {access.secret_text}",
        "",
        f"# aws --profile {access.name} s3 ls {shlex.quote(f's3://{access.bucket}')}",
    ]


def _rclone(access: ClientAccess) -> list[str]:
    option = f" --ca-cert {shlex.quote(access.ca_location)}" if access.ca_location else ""
    return [
        "# ~/.config/rclone/rclone.conf",
        f"[{access.name}]",
        "type = s3",
        "provider = Ceph",
        f"endpoint = {access.url}",
        f"access_key_id = {access.key_id}",
        f"secret_access_key = {access.secret_text}",
        "",
        f"# rclone{option} ls {shlex.quote(f'{access.name}:{access.bucket}')}",
    ]


def _restic(access: ClientAccess) -> list[str]:
    option = f" --cacert {shlex.quote(access.ca_location)}" if access.ca_location else ""
    return [
        f"export RESTIC_REPOSITORY={shlex.quote(f's3:{access.url}/{access.bucket}')}",
        f"export AWS_DEFAULT_REGION={shlex.quote(access.region)}",
        f"export AWS_ACCESS_KEY_ID={shlex.quote(access.key_id)}",
        f"export AWS_SECRET_ACCESS_KEY={shlex.quote(access.secret_text)}",
        "",
        f"# restic{option} init",
    ]


CLIENT_TITLES = {"aws": "AWS CLI", "rclone": "rclone", "restic": "restic"}
_RENDERERS: dict[str, Callable[[ClientAccess], list[str]]] = {"aws": _aws_cli, "rclone": _rclone, "restic": _restic}


def settings_for(client: str, access: ClientAccess) -> str:
    """Return the text to paste for one of `CLIENT_TITLES`. It contains the secret if `access` does."""
    return "\n".join(_RENDERERS[client](access)) + "\n"
