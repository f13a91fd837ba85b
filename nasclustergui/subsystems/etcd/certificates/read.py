"""Reads the certificate files with one command per node. It works while etcd is unavailable."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import replace
from functools import partial

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Result
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.profile import EtcdProfile, Profile
from nasclustergui.core.resources import load_script
from nasclustergui.local.certificates import Certificate, covers_host, is_signed_by, parse_certificate
from nasclustergui.local.files import read_file
from nasclustergui.machines.certificates import PRINT_CERTIFICATES_SCRIPT
from nasclustergui.machines.heartbeat.files import SETTINGS_PATH
from nasclustergui.machines.heartbeat.model import TlsPaths
from nasclustergui.machines.scripts import parse_tagged_lines, shell, unexpected_output_error
from nasclustergui.remote.node import Node, Nodes
from nasclustergui.subsystems.etcd.certificates.model import (
    CertificateFile,
    CertificateInventory,
    CertificateUse,
    RunningMember,
)
from nasclustergui.subsystems.etcd.node_roles.settings import ENVIRONMENT_FILE

_SCRIPT = load_script("etcd", "read_certificates.sh").with_constants(PRINT_CERTIFICATES=PRINT_CERTIFICATES_SCRIPT)
_COMMAND = replace(
    shell(_SCRIPT, ENVIRONMENT_FILE, SETTINGS_PATH, timeout=8.0), include_in_recording=False, read_only=True
)
_SETTING_PATTERN = re.compile(r"^@(\S+) (.+)\n([^@]*)", re.MULTILINE)
# A file with several uses is listed under the first.
_USES = {
    "ETCD_CERT_FILE": CertificateUse.MEMBER,
    "ETCD_PEER_CERT_FILE": CertificateUse.PEER,
    "ETCDCTL_CERT": CertificateUse.HEARTBEAT,
    "ETCD_TRUSTED_CA_FILE": CertificateUse.CA,
    "ETCD_PEER_TRUSTED_CA_FILE": CertificateUse.CA,
    "ETCDCTL_CACERT": CertificateUse.CA,
    "GLUSTER_CERT": CertificateUse.GLUSTER,
    "GLUSTER_CA": CertificateUse.CA,
}
_ADVERTISED_URLS = {
    "ETCD_CERT_FILE": "ETCD_ADVERTISE_CLIENT_URLS",
    "ETCD_PEER_CERT_FILE": "ETCD_INITIAL_ADVERTISE_PEER_URLS",
}


def read_inventory(nodes: Nodes, profile: Profile, job: Job) -> CertificateInventory:
    """Read the files of all nodes and of this workstation, and the stored CA. Raises InvalidInput for a recording."""
    from nasclustergui.local.authority import StoredAuthority

    if profile.is_recording:
        raise InvalidInput(_("The nodes' certificate files can only be listed on a live cluster."))
    inventory = read_node_files(nodes, job)
    authority = StoredAuthority.for_profile(profile)
    return replace(
        inventory,
        files=(*inventory.files, *read_workstation_files(profile.etcd)),
        ca_certificate=authority.load_certificate() if authority.exists() else None,
    )


def read_node_files(nodes: Nodes, job: Job) -> CertificateInventory:
    results = gather_outcomes({name: partial(read_files_of_node, nodes[name]) for name in nodes}, job)
    readings = [result for result in results.values() if not isinstance(result, NasError)]
    return CertificateInventory(
        files=tuple(file for reading in readings for file in reading.files),
        members=tuple(member for reading in readings for member in reading.members),
        errors_by_node={name: str(result) for name, result in results.items() if isinstance(result, NasError)},
    )


def read_workstation_files(etcd: EtcdProfile) -> Iterator[CertificateFile]:
    for use, path in ((CertificateUse.WORKSTATION, etcd.cert), (CertificateUse.CA, etcd.ca)):
        if not path:
            continue
        try:
            certificate = parse_certificate(read_file(path))
        except InvalidInput:
            certificate = None
        yield CertificateFile(node="", path=path, use=use, certificate=certificate)


def expired_certificate_hint(etcd: EtcdProfile) -> str:
    """Return advice if a certificate of the profile has expired, or "". etcd may then just appear unreachable."""
    for file in read_workstation_files(etcd):
        if file.certificate is not None and file.certificate.not_after <= wall_time():
            text = _("{file} has expired. Renew it on etcd's Access tab, or with “nasclustergui certificates renew”.")
            return text.format(file=file.path)
    return ""


def replaced_authority_hint(etcd: EtcdProfile) -> str:
    """Return advice if no member has a certificate from the profile's CA, or "". Connects to the members."""
    from nasclustergui.remote.etcd.certs import fetch_served_certificate  # Imports gRPC.

    if not (etcd.ca and etcd.cert):
        return ""
    served = list(filter(None, map(fetch_served_certificate, etcd.endpoints)))
    if not served or any(is_signed_by(certificate.pem, read_file(etcd.ca)) for certificate in served):
        return ""
    return _(
        "If another administrator has replaced the cluster's credentials, ask them for a new profile and certificate "
        "(“nasclustergui certificates add-admin”). Otherwise, correct the CA certificate in the cluster's profile."
    )


def read_files_of_node(node: Node, job: Job) -> CertificateInventory:
    return parse_node_files(node.name, node.run(_COMMAND, job), host=node.host)


def parse_node_files(node: str, result: Result, *, host: str = "") -> CertificateInventory:
    """Parse one node's output. Raises NasError if its certificates cannot be determined."""
    if not parse_tagged_lines(result):
        raise unexpected_output_error(node, result)
    settings = {}
    contents = {}
    for name, value, pem in _SETTING_PATTERN.findall(result.stdout):
        settings[name.replace("-", "_")] = value
        if pem.strip():
            contents[value] = pem
    if "ETCD_CONFIG_FILE" in settings:
        raise NasError(_("etcd on {node} uses a YAML configuration file, which is not read.").format(node=node))
    files: dict[str, CertificateFile] = {}
    for name, use in _USES.items():
        if (path := settings.get(name)) and path not in files:
            key_path = "" if use is CertificateUse.CA else settings.get(name.replace("CERT", "KEY"), "")
            files[path] = CertificateFile(node, path, use, parse_optional_certificate(contents.get(path, "")), key_path)
    compared = (replace(file, missing_hosts=_missing_hosts(file, settings, host)) for file in files.values())
    return CertificateInventory(tuple(compared), tuple(_running_member(node, settings)))


def _missing_hosts(file: CertificateFile, settings: Mapping[str, str], host: str) -> tuple[str, ...]:
    """Consider only the profile's name and host, since a renewal must not sign whatever a node claims to be."""
    if file.certificate is None:
        return ()
    urls = ",".join(settings.get(name, "") for use, name in _ADVERTISED_URLS.items() if settings.get(use) == file.path)
    advertised = {own for own in (host, file.node) if f"https://{own}:" in urls or f"https://[{own}]:" in urls}
    return tuple(sorted(own for own in advertised if own and not covers_host(file.certificate, own)))


def parse_optional_certificate(pem: str) -> Certificate | None:
    try:
        return parse_certificate(pem.encode(errors="replace"))
    except InvalidInput:
        return None


def _running_member(node: str, settings: Mapping[str, str]) -> Iterator[RunningMember]:
    # A member that is "deactivating" may be restarting, and then loads the files that it finds at that moment.
    if settings.get("state", "inactive") in ("inactive", "failed") or "ETCD_CERT_FILE" not in settings:
        return
    prefix = "ETCD_PEER_" if "ETCD_PEER_CERT_FILE" in settings else "ETCD_"  # A peer certificate is also a client's.
    tls_files = TlsPaths(
        ca=settings.get("ETCD_TRUSTED_CA_FILE", ""),
        cert=settings[f"{prefix}CERT_FILE"],
        key=settings.get(f"{prefix}KEY_FILE", ""),
    )
    url = settings.get("ETCD_ADVERTISE_CLIENT_URLS", "").split(",")[0]
    yield RunningMember(node, url, tls_files, is_ready=settings["state"] == "active")
