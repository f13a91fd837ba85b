"""A gateway keeps its certificate in memory, so a lost file shows only after its next start."""

import ctypes
import errno
import os
import subprocess
import sys
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest

from nasclustergui.core.impact import Harm
from nasclustergui.core.resources import resource_text
from nasclustergui.subsystems.ceph.boot_readiness import fault_effects, tls_effects


def check_tls(query: Mock, *, in_file: str = "", **replacements: Mock) -> dict[str, Any]:
    script: dict[str, Any] = {"__name__": "check_start"}
    exec(resource_text("ceph", "check_start.py"), script)
    script.update(run=Mock(return_value=Mock(stdout=in_file)), query=query, **replacements)
    report = {"daemon": "rgw.a", "faults": [], "unchecked": []}
    script["check_tls"](report, ["--name", "client.rgw.a"], "0", ends_at=0)
    return report


def find_missing_files(query: Mock, *, in_file: str = "") -> Any:
    return check_tls(query, in_file=in_file, check_certificate=Mock())["missing_tls_files"]


@pytest.mark.skipif(sys.platform == "win32", reason="The script takes POSIX paths")
@pytest.mark.parametrize(
    ("frontends", "expected"),
    [
        ("beast ssl_port=443 ssl_certificate=/DIR/gone", ["gone"]),
        ("beast ssl_port=443 ssl_certificate=/DIR/chain ssl_private_key=/DIR/gone", ["gone"]),
        ("beast ssl_port=443 ssl_certificate=/DIR/both ssl_private_key=/DIR/gone", []),
        ("beast ssl_port=443 ssl_certificate=config://rgw/cert/a", []),
        ("beast port=80 ssl_certificate=/DIR/gone", []),
    ],
)
def test_missing_files(tmp_path: Path, frontends: str, expected: list[str]) -> None:
    (tmp_path / "chain").write_text("CERTIFICATE")
    (tmp_path / "both").write_text("CERTIFICATE PRIVATE KEY")
    missing = find_missing_files(Mock(return_value=frontends.replace("/DIR", str(tmp_path))))
    assert missing == [str(tmp_path / name) for name in expected]


def test_file_in_ceph_conf_blocks_the_reboot() -> None:
    in_file = "beast ssl_port=443 ssl_certificate=/gone/rgw.pem"
    missing = find_missing_files(Mock(return_value="beast port=80"), in_file=in_file)
    [effect] = tls_effects([{"daemon": "rgw.a", "missing_tls_files": missing}, {"daemon": "osd.1"}])
    assert (effect.harm, effect.text) == (Harm.OUTAGE, "/gone/rgw.pem is missing or empty.")


def test_failed_query_is_unknown() -> None:
    missing = find_missing_files(Mock(side_effect=subprocess.TimeoutExpired("ceph", 20)))
    [effect] = tls_effects([{"daemon": "rgw.a", "missing_tls_files": missing}])
    assert effect.harm is Harm.UNKNOWN


@pytest.fixture
def memfd_create(monkeypatch: pytest.MonkeyPatch) -> None:
    """Provide `os.memfd_create`, which the nodes have but portable builds of Python lack."""
    libc = ctypes.CDLL(None)
    monkeypatch.setattr(os, "memfd_create", lambda name: libc.memfd_create(name.encode(), 0), raising=False)


@pytest.mark.skipif(sys.platform != "linux", reason="The script keeps the key in a memfd")
@pytest.mark.usefixtures("memfd_create")
@pytest.mark.parametrize(
    ("answer", "harm", "text"),
    [
        ("-----BEGIN PRIVATE KEY-----\ncut off", Harm.OUTAGE, "not a valid certificate"),
        ("", Harm.OUTAGE, "not a valid certificate"),
        (subprocess.CalledProcessError(errno.EACCES, "ceph"), Harm.OUTAGE, "lacks a capability for rgw/cert/a"),
        (subprocess.CalledProcessError(errno.ENOENT, "ceph"), Harm.OUTAGE, "store lacks rgw/cert/a"),
        (subprocess.TimeoutExpired("ceph", 20), Harm.UNKNOWN, "unknown whether rgw.a has access"),
    ],
)
def test_stored_certificate_must_load(answer: str | Exception, harm: Harm, text: str) -> None:
    report = check_tls(Mock(side_effect=[answer]), in_file="beast ssl_port=443 ssl_certificate=config://rgw/cert/a")
    [effect] = fault_effects("node1", [report])
    assert effect.harm is harm
    assert text in effect.title + effect.text
