"""Give a discovered profile the TLS files for etcd. A node's private key is never copied."""

import os
from contextlib import closing
from dataclasses import dataclass, replace
from pathlib import Path

from nasclustergui.core.errors import InvalidInput, NodeError, StoreError, UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.core.secret import Secret
from nasclustergui.local import authority, certificates
from nasclustergui.local.files import read_pem_file
from nasclustergui.local.paths import local_certificate_dir
from nasclustergui.machines.certificates import read_certificates
from nasclustergui.machines.daemons.catalog import ETCD
from nasclustergui.machines.daemons.read import read_daemons
from nasclustergui.remote.node import Node, Nodes
from nasclustergui.session.session import Session
from nasclustergui.subsystems.etcd.discovery import process_file_path, read_process, resolve_options


@dataclass(frozen=True)
class EtcdTlsSpec:
    """Paths on this workstation. Without `ca`, it is fetched. With `ca_key`, a client certificate is issued."""

    ca: str = ""
    cert: str = ""
    key: str = ""
    ca_key: str = ""


def finish_connection(session: Session, spec: EtcdTlsSpec, job: Job) -> None:
    """Save the files in the profile, unless TLS fails with them. May prompt. Raises NasError."""
    ca = read_pem_file(spec.ca, field="ca") if spec.ca else _fetch_ca(session.nodes, job)
    folder = local_certificate_dir(session.profile) / f"etcd-{certificates.fingerprint(ca)[:8]}"
    etcd = authority.with_client_files(session.profile.etcd, folder)
    if spec.ca_key:
        passphrase = authority.passphrase_if_encrypted(spec.ca_key, session.credentials)
        signer = authority.UnlockedAuthority(ca, read_pem_file(spec.ca_key, field="ca_key"), passphrase or Secret())
        signer.write_client_files(session.user or "admin", folder)
    else:
        authority.save_pem(etcd.ca, certificates.certificate_blocks(ca))
        etcd = replace(etcd, cert=_absolute(spec.cert), key=_absolute(spec.key))
    _require_working_tls(session, etcd, job)
    job.raise_if_cancelled()
    session.change_profile(
        lambda profile: replace(profile, etcd=replace(profile.etcd, ca=etcd.ca, cert=etcd.cert, key=etcd.key))
    )


def _absolute(path: str) -> str:
    return Path(os.path.abspath(os.path.expanduser(path))).as_posix() if path else ""


def _fetch_ca(nodes: Nodes, job: Job) -> bytes:
    errors = []
    for name in nodes.online_names():
        try:
            if ca := _read_trusted_ca(nodes[name], job):
                return ca
        except (NodeError, UnexpectedOutput) as error:
            errors.append(str(error))
    text = _("The CA certificate could not be fetched from any node.")
    raise InvalidInput(text, hint=_("Select a file."), field="ca", details="\n".join(errors))


def _read_trusted_ca(node: Node, job: Job) -> bytes:
    for daemon in sorted(read_daemons(node, job).daemons_of(ETCD.id), key=lambda daemon: daemon.in_container):
        arguments, environment = read_process(node, daemon.pid, job)
        if path := resolve_options(node, daemon.pid, arguments, environment, job).get("trusted-ca-file"):
            return read_certificates(node, process_file_path(daemon.pid, path), job)
    return b""


def _require_working_tls(session: Session, etcd: EtcdProfile, job: Job) -> None:
    with closing(Session(replace(session.profile, etcd=etcd), session.credentials)) as trial:
        try:
            trial.etcd_client().count_and_revision("/cluster/", job=job)
        except StoreError as error:
            if error.settings_section or error.is_outage:  # A missing login is reported once the cluster is open.
                raise
