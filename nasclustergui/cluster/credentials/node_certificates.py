"""Read and replace what a node has from the CA."""

from base64 import b64decode
from collections.abc import Iterator, Mapping
from dataclasses import replace

from nasclustergui.cluster.credentials.model import NodeCertificates, belongs_to, pem_of
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_script
from nasclustergui.local.authority import UnlockedAuthority
from nasclustergui.local.certificates import Certificate, create_key, split_bundle
from nasclustergui.machines.certificates import PRINT_CERTIFICATES_SCRIPT, replace_certificates
from nasclustergui.machines.files import with_replace_file
from nasclustergui.machines.scripts import run_tagged_script, shell
from nasclustergui.remote.node import Node, run_checked
from nasclustergui.subsystems.etcd.bootstrap.model import MEMBER_TLS_FILES, WORKER_FILES
from nasclustergui.subsystems.etcd.certificates.model import CertificateFile, CertificateUse
from nasclustergui.subsystems.etcd.certificates.read import parse_optional_certificate, read_files_of_node


def read_node_certificates(node: Node, old_ca: bytes, job: Job) -> NodeCertificates:
    inventory = read_files_of_node(node, job)
    script = load_script("credentials", "read_other_uses.sh").with_constants(
        PRINT_CERTIFICATES=PRINT_CERTIFICATES_SCRIPT
    )
    tags = run_tagged_script(node, job, script, *(file.path for file in inventory.files))
    found = {}
    for line in tags.get("certificates", ()):
        content, _blank, path = line.partition(" ")
        certificate = parse_optional_certificate(b64decode(content).decode(errors="replace"))
        if certificate and belongs_to(certificate.pem, old_ca):
            found[path] = certificate
    spare_files = tuple(_files_of_earlier_role(node.name, found))
    files = (*inventory.files, *spare_files)
    if spare_files:  # Another program may refer to them.
        tags = run_tagged_script(node, job, script, *(file.path for file in files))
    other_files = found.keys() - {file.path for file in spare_files}
    return NodeCertificates(
        files=files,
        member=next(iter(inventory.members), None),
        has_heartbeat="heartbeat" in tags,
        other_uses=tuple(sorted({*other_files, *tags.get("reference", ())})),
    )


def _files_of_earlier_role(node: str, found: Mapping[str, Certificate]) -> Iterator[CertificateFile]:
    """Yield the application's own files that are not in use now, but would be after the next change of role."""
    for paths in (MEMBER_TLS_FILES, WORKER_FILES):
        if paths.ca in found:
            yield CertificateFile(node, paths.ca, CertificateUse.CA, found[paths.ca])
        if paths.cert in found:
            yield CertificateFile(node, paths.cert, CertificateUse.HEARTBEAT, found[paths.cert], paths.key)


def write_trusted_cas(node: Node, job: Job, *, old: bytes, new: bytes, keep_old: bool) -> None:
    """Add the new CA to each file that has the old one. Other CAs stay."""
    # The file for clients is last: a member that is seen to have loaded it has also loaded the one for its peers.
    for file in reversed(read_node_certificates(node, old, job).trusting(old)):
        dropped = new if keep_old else new + old
        kept = (entry.pem for entry in split_bundle(pem_of(file)) if not belongs_to(entry.pem, dropped))
        replace_certificates(node, file.path, b"".join(kept) + new, job)


def reissue_certificates(node: Node, old_ca: bytes, signer: UnlockedAuthority, job: Job) -> None:
    """Replace each key that has a certificate from the old CA, together with all of its certificates."""
    found = read_node_certificates(node, old_ca, job)
    script = with_replace_file(load_script("credentials", "replace_key_pair.sh"))
    for key_path in dict.fromkeys(file.key_path for file in found.issued_by(old_ca)):
        key = create_key()
        arguments = [key_path]
        for file in found.files:
            if file.key_path == key_path:
                arguments += [file.path, signer.reissue(pem_of(file), key).decode().strip()]
        run_checked(node, replace(shell(script, *arguments, stdin=key), include_in_recording=False), job)
