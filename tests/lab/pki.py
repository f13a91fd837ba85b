"""A certificate authority for one lab, created with openssl."""

from pathlib import Path

from tests.lab.paths import node_address, node_name
from tests.lab.shell import clean_environment, run
from tests.lab.spec import ETCD_USER, Spec

DAYS = "3650"
# Elliptic-curve keys, because generating an RSA key takes a hundred times as long and a lab needs eight.
NEW_KEY = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes")
# File name → common name. The "client" certificate matches no etcd user, which proves that the password is used.
CLIENTS = {"client": "workstation", "root": "root", ETCD_USER: ETCD_USER}


def make(spec: Spec) -> None:
    """Create the CA, a server and client certificate for every node, and the workstation's certificates."""
    directory = spec.paths.pki
    directory.mkdir(mode=0o700)
    make_authority(spec, directory / "ca", f"NAS lab {spec.name} CA")
    for n in spec.numbers:
        names = f"IP:{node_address(n)},IP:127.0.0.1,DNS:{node_name(n)},DNS:localhost"
        issue(spec, directory / node_name(n), node_name(n), "serverAuth,clientAuth", f"subjectAltName={names}")
    for file, common_name in CLIENTS.items():
        issue(spec, directory / file, common_name, "clientAuth")


def make_authority(spec: Spec, path: Path, common_name: str) -> None:
    """Create a CA in the files `path`.crt and `path`.key."""
    authority = ("-addext", "basicConstraints=critical,CA:TRUE", "-addext", "keyUsage=critical,keyCertSign,cRLSign")
    _request(spec, path, common_name, *authority)


def issue(spec: Spec, path: Path, common_name: str, usage: str, *extensions: str) -> None:
    """Create `path`.crt and `path`.key, signed by the CA in the same directory."""
    directory = path.parent
    args = ["-CA", str(directory / "ca.crt"), "-CAkey", str(directory / "ca.key")]
    for extension in ("basicConstraints=critical,CA:FALSE", f"extendedKeyUsage={usage}", *extensions):
        args += ["-addext", extension]
    _request(spec, path, common_name, *args)


def _request(spec: Spec, path: Path, common_name: str, *args: str) -> None:
    key = path.with_suffix(".key")
    certificate = path.with_suffix(".crt")
    subject = f"/CN={common_name}"
    run("openssl", "req", "-x509", *NEW_KEY, "-days", DAYS, "-subj", subject, "-keyout", str(key),
        "-out", str(certificate), *args, env=clean_environment(spec.name))  # fmt: skip
    key.chmod(0o600)
