"""The test of a source before any plan, against a standalone NAS and with each tool that a node may have."""

import os
import shutil
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.core.secret import Secret
from nasclustergui.subsystems.share.file_import.model import ImportCredential, ImportPermissions, ImportSpec
from nasclustergui.subsystems.share.file_import.probe import SourceRefused, probe_source
from nasclustergui.subsystems.share.file_import.validation import parse_source
from tests.lab.services.shares import SMB_PASSWORD
from tests.lab.standalone_nas import StandaloneNas, running_nas

pytestmark = pytest.mark.lab
ADDRESS = "10.77.0.50"
PASSWORD = {ImportCredential.PASSWORD: Secret(SMB_PASSWORD)}
SMB1_ADDRESS = "10.77.0.51"
SMB1_SERVER = f"""
mkdir /run/smb1
ip address add {SMB1_ADDRESS}/32 dev lo
smbd --daemon --option=interfaces={SMB1_ADDRESS}/32 --option='pid directory=/run/smb1' \
  --option='server min protocol=NT1' --option='server max protocol=NT1'
until ss -Hltn 'src {SMB1_ADDRESS}:445' | grep -q .; do sleep 0.1; done
"""


@dataclass(frozen=True)
class LimitedNode:
    """Runs commands in the NAS's network. `tools` is its PATH, and without `has_bindings` Python has no packages."""

    nas: StandaloneNas
    tools: str
    has_bindings: bool = True
    name: str = "node1"

    def run(self, command: Command, _job: Job) -> Result:
        assert not any(SMB_PASSWORD in word for word in command.argv[4:])
        python, *arguments = command.argv
        argv = ["env", f"PATH={self.tools}", python, *([] if self.has_bindings else ["-S"]), *arguments]
        done = subprocess.run(self.nas.command(*argv), input=command.stdin_with_secret(), capture_output=True)
        return Result(done.returncode, os.fsdecode(done.stdout), os.fsdecode(done.stderr))


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[LimitedNode]:
    with running_nas(tmp_path_factory.mktemp("old"), ADDRESS, first_id=2001, network=None) as nas:
        nas.sh("mkdir -p 'Büro; 2027/plans'; mkdir -m 700 closed")
        nas.sh(SMB1_SERVER)
        yield LimitedNode(nas, "/usr/bin")


def with_only(tool: str, node: LimitedNode, directory: Path) -> LimitedNode:
    (directory / tool).symlink_to(shutil.which(tool))
    return replace(node, tools=str(directory), has_bindings=False)


def outcome(node: LimitedNode, address: str, credentials: dict[ImportCredential, Secret], user: str = "bob") -> str:
    spec = ImportSpec("office", parse_source(address, user), ImportPermissions.SHARE)
    try:
        return "opened" if probe_source(node, spec, credentials, Job("probe")) else "unchecked"
    except SourceRefused as refusal:
        return refusal.cause


@pytest.mark.parametrize("tool", ["python3-samba", "smbclient", "net"])
def test_each_fault_of_an_smb_source_is_told_apart(node: LimitedNode, tool: str, tmp_path: Path) -> None:
    node = node if tool == "python3-samba" else with_only(tool, node, tmp_path)
    wrong = {ImportCredential.PASSWORD: Secret("wrong password")}
    assert outcome(node, rf"\\{ADDRESS}\office", wrong) == "source-denied"
    assert outcome(node, rf"\\{SMB1_ADDRESS}\office", PASSWORD) == "source-dialect"
    assert outcome(node, rf"\\{ADDRESS}:446\office", PASSWORD) == "source-unreachable"
    expected = {
        "office": "opened",
        r"office\Büro; 2027\plans": "opened",
        "ofice": "source-not-found",
        r"office\missing": "source-not-found",
        r"office\closed": "source-forbidden",
    }
    outcomes = {path: outcome(node, rf"\\{ADDRESS}\{path}", PASSWORD, user=r"NAS2001\bob") for path in expected}
    assert outcomes == (dict.fromkeys(expected, "unchecked") if tool == "net" else expected)


def test_each_fault_of_an_ssh_source_is_told_apart(node: LimitedNode, tmp_path: Path) -> None:
    def read(name: str) -> Secret:
        return Secret((node.nas.directory / name).read_text())

    top = f"ssh://root@{ADDRESS}/srv/data/office"
    keys = {ImportCredential.SSH_KEY: read("key"), ImportCredential.KNOWN_HOSTS: read("known_hosts")}
    other_host = Secret(f"{ADDRESS} {read('key.pub').reveal()}")
    assert outcome(node, f"{top}/Büro; 2027", keys) == "opened"
    assert outcome(node, f"{top}/missing", keys) == "source-not-found"
    assert outcome(node, top, keys | {ImportCredential.SSH_KEY: read("host_key")}) == "source-denied"
    assert outcome(node, top, keys | {ImportCredential.KNOWN_HOSTS: other_host}) == "source-untrusted"
    assert outcome(with_only("sh", node, tmp_path), top, keys) == "unchecked"


def test_path_must_be_a_folder_of_the_node(node: LimitedNode) -> None:
    assert outcome(node, "/srv/data/office", {}) == "opened"
    assert outcome(node, "/srv/data/missing", {}) == "source-not-found"
