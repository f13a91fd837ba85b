"""Every reader of users' text gives the same result however the text was saved, or names the cause."""

import codecs
import io
import json
import re
import sys
from argparse import Namespace
from collections.abc import Callable
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any
from unittest.mock import Mock, patch

import pytest
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat, PublicFormat

import nasclustergui
from nasclustergui.cluster.setup import cli as setup_cli
from nasclustergui.cluster.setup.description_file import example_description, read_description
from nasclustergui.console.terminal import read_password_file
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.keyvalue.prefixes.archive import build_archive, load_archive, to_json
from nasclustergui.local.certificates import certificate_blocks
from nasclustergui.local.files import read_credential_file, read_pem_file
from nasclustergui.local.profiles import read_profile
from nasclustergui.remote.etcd import tls
from nasclustergui.remote.ssh import keys
from nasclustergui.remote.ssh.config_files import ConfigFiles
from nasclustergui.remote.ssh.host_keys import HostKeys
from nasclustergui.subsystems.balancer.cli.configuration import _read_config_file
from nasclustergui.subsystems.consul.coordination import cli as consul_cli
from nasclustergui.subsystems.docker.compose.read import read_compose
from nasclustergui.subsystems.drbd.config.cli import read_local_configuration
from nasclustergui.subsystems.k3s.manifests.files import read_manifest_files
from nasclustergui.subsystems.k3s.manifests.parse import parse_manifests
from nasclustergui.subsystems.share.users.user_list import parse_user_list
from tests.support.authority import example_authority
from tests.support.stack_states import one_service, read_stack

WORD = "Grüße"
KEY = Ed25519PrivateKey.generate()
PRIVATE_KEY = KEY.private_bytes(Encoding.PEM, PrivateFormat.OpenSSH, NoEncryption()).decode()
PUBLIC_KEY = KEY.public_key().public_bytes(Encoding.OpenSSH, PublicFormat.OpenSSH).decode()
PROFILE = f'name = "lab"\nlocation = "{WORD}"\n[[nodes]]\nname = "n1"\nhost = "h1"\n'
DRBD_RESOURCE = """resource r0 {
  device /dev/drbd0; disk /dev/sdb; meta-disk internal;
  on n1 { address 10.0.0.1:7789; }
  on n2 { address 10.0.0.2:7789; }
}
"""

# What editors and shells save, and then two forms that a reader may refuse.
SAVED_FORMS: dict[str, Callable[[str], bytes]] = {
    "UTF-8": str.encode,
    "UTF-8 with a mark": lambda text: text.encode("utf-8-sig"),
    "UTF-16 LE": lambda text: codecs.BOM_UTF16_LE + text.encode("utf-16-le"),
    "UTF-16 BE": lambda text: codecs.BOM_UTF16_BE + text.encode("utf-16-be"),
    "Windows-1252": lambda text: text.encode("cp1252"),
    "UTF-16 without a mark": lambda text: text.encode("utf-16-le"),
}
NOT_UTF8 = "not encoded in UTF-8"
REFUSALS = {"Windows-1252": NOT_UTF8, "UTF-16 without a mark": "NUL characters"}
ONLY_NUL_REFUSED = {"UTF-16 without a mark": "NUL characters"}


@dataclass(frozen=True)
class Reader:
    """`read` gets the saved file, which is also on standard input. `refusals` has the message by form."""

    text: str
    read: Callable[[Path], object]
    refusals: dict[str, str]
    passed_on: tuple[str, ...] = ()  # The forms whose bytes go unchanged to a program that checks them.


def argument_of(module: Any, function: str, run: Callable[[], object]) -> Any:
    """Run a command until it calls the function, and return the arguments."""
    with patch.object(module, function, side_effect=StopIteration) as called:
        try:
            run()
        except StopIteration:
            return called.call_args.args
    raise AssertionError(function)


def read_transaction(_path: Path) -> object:
    with patch.object(consul_cli, "CONSUL", Mock(not_configured_error=lambda _profile: None)):
        options = Namespace(datacenter="")
        return argument_of(consul_cli, "plan_transaction", lambda: consul_cli.transaction(Mock(), options))[1]


def read_merged_profile(_path: Path) -> object:
    return argument_of(setup_cli, "save_merged_profile", lambda: setup_cli.merge_profile(Namespace()))


def read_environment(settings: str, name: str) -> Callable[[Path], object]:
    return lambda path: read_stack(one_service(settings), files={name: path.read_bytes()}).services


def read_drbd(path: Path) -> object:
    """A byte order mark is read, but reported, since drbdadm rejects it."""
    configuration = read_local_configuration(path)
    if not configuration.resources:
        raise InvalidInput(configuration.errors[0].message)
    return [resource.name for resource in configuration.resources]


def read_sibling(name: str) -> bytes:
    raise FileNotFoundError(name)


@cache
def readers() -> dict[str, Reader]:
    certificate = f"# {WORD}\n{example_authority().certificate.decode()}"
    export = json.dumps(json.loads(to_json(build_archive([], b"/", WORD, 5, 0.0))), ensure_ascii=False, indent=1)
    haproxy = f"# {WORD}\nglobal\n"
    unchecked = ("Windows-1252", "UTF-16 without a mark")
    return {
        "password file": Reader(f"{WORD}\n", lambda path: read_password_file(str(path)).reveal(), REFUSALS),
        "piped password": Reader(f"{WORD}\nmore\n", lambda _path: read_password_file("-").reveal(), REFUSALS),
        "credential": Reader(f"{WORD}\n2\n", lambda path: read_credential_file(str(path), field="").reveal(), REFUSALS),
        "profile": Reader(PROFILE, read_profile, {"Windows-1252": NOT_UTF8}),
        "piped profile": Reader(PROFILE, read_merged_profile, REFUSALS),
        "description": Reader(
            example_description().replace('# location = "Frankfurt"', f'location = "{WORD}"'),
            read_description,
            ONLY_NUL_REFUSED,
        ),
        "user list": Reader(
            f"User,Password,Full name\nanna,{WORD}-4711,{WORD}\n",
            lambda path: parse_user_list(path.read_bytes()).users,
            ONLY_NUL_REFUSED,
        ),
        "key export": Reader(export, load_archive, REFUSALS),
        "transaction": Reader('\nput -- "/key" "value"\n', read_transaction, ONLY_NUL_REFUSED),
        "manifest": Reader(
            f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: a}}\ndata:\n  x: {WORD}\n",
            lambda path: [manifest.body for manifest in parse_manifests(read_manifest_files([str(path)]))],
            REFUSALS,
        ),
        "compose": Reader(
            one_service(f"hostname: {WORD}"),
            lambda path: read_compose(path.read_bytes(), "shop", {}, read_sibling, "").services,
            REFUSALS,
        ),
        "dotenv": Reader(f"A={WORD}\nB=2\n", read_environment("environment: [A=$A, B=$B]", ".env"), REFUSALS),
        "env_file": Reader(f"A={WORD}\nB=2\n", read_environment("env_file: app.env", "app.env"), REFUSALS),
        "HAProxy": Reader(haproxy, lambda path: _read_config_file(str(path)).splitlines(), {}, passed_on=unchecked),
        "piped HAProxy": Reader(haproxy, lambda _path: _read_config_file("-").splitlines(), {}, passed_on=unchecked),
        "DRBD": Reader(
            f"# {WORD}\n{DRBD_RESOURCE}",
            read_drbd,
            {"UTF-16 without a mark": NOT_UTF8},
        ),
        "certificate": Reader(certificate, lambda path: certificate_blocks(read_pem_file(path)), {}),
        "etcd CA": Reader(
            certificate,
            lambda path: certificate_blocks(tls.load_tls(EtcdProfile(("h:2379",), ca=str(path))).ca),
            {form: "saved as UTF-16" for form in SAVED_FORMS if "UTF-16" in form},
        ),
        "SSH key": Reader(PRIVATE_KEY, lambda path: keys._parse(path, None).asbytes(), {}),
        "ssh_config": Reader(f"# {WORD}\nHost nas\n  Port 2\n", lambda path: ConfigFiles(path).lines(path), {}),
        "known_hosts": Reader(f"# {WORD}\nnas {PUBLIC_KEY}\n", lambda path: HostKeys([], path).entries(), {}),
    }


@pytest.mark.parametrize("newline", ["\n", "\r\n"], ids=["LF", "CRLF"])
@pytest.mark.parametrize("form", SAVED_FORMS)
@pytest.mark.parametrize("name", readers())
def test_same_result_or_the_cause(
    name: str, form: str, newline: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    reader = readers()[name]

    def read(content: bytes) -> object:
        path = tmp_path / "file.json"
        path.write_bytes(content)
        monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(content), "utf-8"))
        return reader.read(path)

    expected = read(reader.text.encode())
    assert expected
    saved = SAVED_FORMS[form](reader.text.replace("\n", newline))
    if form in reader.refusals:
        with pytest.raises(InvalidInput, match=reader.refusals[form]):
            read(saved)
    elif form in reader.passed_on:
        assert read(saved) == saved.splitlines()
    else:
        assert read(saved) == expected


def test_passphrase_of_existing_data_keeps_its_bytes(tmp_path: Path) -> None:
    file = tmp_path / "passphrase"
    file.write_bytes(b"gr\xfc\0e\r\n")
    passphrase = read_password_file(str(file), keep_invalid_bytes=True)
    assert passphrase.reveal().encode(errors="surrogateescape") == b"gr\xfc\0e"


def test_one_module_knows_byte_order_marks() -> None:
    modules = Path(nasclustergui.__file__).parent.rglob("*.py")
    found = [path.name for path in modules if re.search('BOM_|utf-8-sig|"utf-16"', path.read_text("utf-8"))]
    assert found == ["text_encoding.py"]
