"""Read, write and check TLS certificates on a node.

A bad certificate doesn't affect open connections, but the next handshake fails.
"""

from collections.abc import Mapping
from dataclasses import replace

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.resources import resource_text
from nasclustergui.machines.files import replace_file_command
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.remote.node import Node, run_checked

# Prints only the certificates, since a file may also contain the private key.
PRINT_CERTIFICATES_SCRIPT = "sed -n '/^-----BEGIN CERTIFICATE/,/^-----END CERTIFICATE/p'"

_PRIVATE_KEY_LINES = "/^-----BEGIN .*PRIVATE KEY/,/^-----END /"


def read_certificates(node: Node, path: str, job: Job) -> bytes:
    """Return the certificates in a PEM file. Raises CommandFailed or NodeError."""
    command = shell(f'{PRINT_CERTIFICATES_SCRIPT} -- "$1"', path)
    return run_checked(node, replace(command, include_in_recording=False, read_only=True), job).stdout.encode(
        errors="replace"
    )


def install_pem_file(node: Node, path: str, content: bytes, job: Job, *, owner: str, mode: str) -> None:
    """Write a file atomically. An existing one is kept as FILE.old.

    A symbolic link is replaced, since other services may use the key or certificate that it points to.
    """
    command = replace_file_command(path, content, owner=owner, mode=mode, backup_suffix=".old", follow_link=False)
    run_checked(node, replace(command, include_in_recording=False), job)


def replace_certificates(node: Node, path: str, content: bytes, job: Job) -> None:
    """Atomically replace the certificates in a file. Its owner, its mode and a private key in it are kept."""
    command = replace_file_command(path, content, keep_lines=_PRIVATE_KEY_LINES, backup_suffix=".old")
    run_checked(node, replace(command, include_in_recording=False), job)


def find_certificate_problem(node: Node, job: Job, *, certificate: str, key: str, authority: str = "") -> str:
    """Return why a handshake with these files would fail, or "". Without openssl only missing files are found."""
    command = shell(resource_text("reboot", "certificate.sh"), certificate, key, authority)
    result = node.run(replace(command, include_in_recording=False, read_only=True), job)
    tags = require_tagged_lines(node.name, result)
    return describe_certificate_problem(node.name, tags, certificate=certificate, key=key, authority=authority)


def describe_certificate_problem(
    node: str, tags: Mapping[str, list[str]], *, certificate: str, key: str, authority: str
) -> str:
    """Turn the output of certificate.sh into a sentence, or into "" if the files are in order."""
    if "missing" in tags:
        return _("{file} on {node} is missing or empty.").format(file=tags["missing"][0], node=node)
    texts = {
        "invalid": _("{file} on {node} is not a certificate."),
        "expired": _("The certificate {file} on {node} has expired."),
        "other_key": _("The certificate {file} on {node} does not match the key {key}."),
        "untrusted": _("The certificate {file} on {node} cannot be verified with {authority}."),
    }
    text = next((text for tag, text in texts.items() if tag in tags), "")
    return text.format(file=certificate, node=node, key=key, authority=authority)
