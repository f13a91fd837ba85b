"""Reads etcd's users, roles and TLS certificates. Runs in worker threads."""

from dataclasses import dataclass

from nasclustergui.core.clock import collect_response_timestamps, oldest_response_timestamp, wall_time
from nasclustergui.core.errors import StoreError
from nasclustergui.core.job import Job
from nasclustergui.remote.etcd import users as etcd_users
from nasclustergui.remote.etcd.certs import (
    EndpointTls,
    ProfileCertificate,
    endpoint_states,
    own_files,
)
from nasclustergui.subsystems.etcd.access.model import AccessState, EtcdRole, EtcdUser
from nasclustergui.subsystems.etcd.store import EtcdHandle


@dataclass(frozen=True)
class TlsState:
    """The TLS details of the endpoints and of the profile's certificate files. `read_at` is Unix time."""

    endpoints: tuple[EndpointTls, ...]
    files: tuple[ProfileCertificate, ...]
    read_at: float


def read_access(store: EtcdHandle, job: Job) -> AccessState:
    """Read the users and roles that the admin login may see. Raises StoreError if etcd is unreachable."""
    profile_user = etcd_users.own_name(store.client)
    by_certificate = etcd_users.by_certificate(store.client)
    auth = etcd_users.auth_enabled(store.client, job)
    admin = store.admin_login.user
    try:
        users = _read_users(store, job)
        roles = _read_roles(store, job)
    except StoreError as error:
        return AccessState(
            auth,
            profile_user=profile_user,
            admin_user=admin,
            uses_certificate_login=by_certificate,
            error=error,
            read_at=wall_time(),
        )
    return AccessState(
        auth_enabled=auth,
        users=users,
        roles=roles,
        profile_user=profile_user,
        admin_user=admin,
        uses_certificate_login=by_certificate,
        read_at=wall_time(),
    )


def _read_users(store: EtcdHandle, job: Job) -> tuple[EtcdUser, ...]:
    admin = store.admin_client()
    names = sorted(etcd_users.user_names(admin, job))
    return tuple(EtcdUser(name, tuple(sorted(etcd_users.user_roles(admin, name, job)))) for name in names)


def _read_roles(store: EtcdHandle, job: Job) -> tuple[EtcdRole, ...]:
    admin = store.admin_client()
    names = sorted(etcd_users.role_names(admin, job))
    return tuple(EtcdRole(name, etcd_users.role_permissions(admin, name, job)) for name in names)


def read_tls_state(store: EtcdHandle, job: Job) -> TlsState:
    """Read the certificate of each endpoint and the profile's own certificates."""
    job.raise_if_cancelled()
    with collect_response_timestamps():
        return TlsState(endpoint_states(store.client), own_files(store.client), oldest_response_timestamp())
