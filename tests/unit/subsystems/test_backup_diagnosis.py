"""What a backup run makes of restic's failures and exclusions. The S3 server is a mock."""

import random
import shutil
import subprocess
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path

import pytest

from tests.support.mock_s3 import MockS3Server, running_mock_s3
from tests.unit.subsystems.test_backup_runner import (
    JOB,
    BackupError,
    Source,
    Target,
    cause_of_failure,
    find_cause,
    restic,
    system,
)

sources = import_module("nascluster_backup.sources")  # The import above has found the package.
RESTIC = shutil.which("restic") or ""
PACK = f"/disk/data/5a/{'5a' * 32}"
VERDICT = "Fatal: repository contains errors"


@pytest.mark.parametrize(
    ("lines", "cause"),
    [
        (["Load(<data/5a>) returned error: Odd", "pack 5a failed to download: Odd", VERDICT], "target-error"),
        (["Load(<data/5a>) failed: Odd", VERDICT], "target-error"),
        (["Load(<data/5a>) returned error: connection reset", "has nil blob list", VERDICT], "repository-damaged"),
        (["pack 5a: does not exist", "Load(<data/5b>) failed: Access Denied", VERDICT], "repository-damaged"),
        (["List(data) failed: Odd", "pack 5a: does not exist", VERDICT], "target-error"),
        ([f"read {PACK}: input/output error", VERDICT], "repository-damaged"),
        ([f"read {PACK}: input/output error", "error while unlocking", VERDICT], "target-unreachable"),
        (["unable to open config file: Stat: Odd", "Is there a repository at"], "target-error"),
        (["load <lock/5a>: invalid data returned", "repository is already locked"], "locked"),
    ],
)
def test_damage_and_loss_need_evidence(lines: list[str], cause: str) -> None:
    assert find_cause("\n".join(lines)).value == cause


def run_restic(directory: Path, *arguments: str) -> str:
    argv = [RESTIC, "--no-cache", "--repo=repository", "--password-file=password", *arguments]
    return subprocess.run(argv, cwd=directory, check=True, capture_output=True, text=True).stdout


@pytest.fixture(scope="module")
def saved(tmp_path_factory: pytest.TempPathFactory) -> Path:
    directory = tmp_path_factory.mktemp("restic")
    (directory / "password").write_text("for-tests")
    (directory / "file").write_bytes(random.Random(1).randbytes(200_000))
    run_restic(directory, "init")
    run_restic(directory, "backup", "file")
    return directory


@pytest.fixture
def server(saved: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[MockS3Server]:
    login = {"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "secret", "AWS_DEFAULT_REGION": "here"}
    monkeypatch.setitem(system.ENVIRONMENT, "PATH", str(Path(RESTIC).parent))
    monkeypatch.setattr(system, "CACHE", tmp_path)
    monkeypatch.setattr(type(JOB), "directory", saved)
    with running_mock_s3(shutil.copytree(saved / "repository", tmp_path / "bucket")) as server:
        monkeypatch.setattr(restic, "open_target", lambda _job: Target(f"s3:{server.url}/bucket", environment=login))
        yield server


def largest_pack(server: MockS3Server) -> Path:
    return max(server.directory.glob("data/*/*"), key=lambda pack: pack.stat().st_size)


def failed_check() -> BackupError:
    with pytest.raises(BackupError) as raised:
        restic.Restic(JOB).run("check", "--read-data")
    return raised.value


@pytest.mark.extended
@pytest.mark.skipif(not RESTIC, reason="restic is not installed")
class TestRealRestic:
    def test_damage_outranks_a_retried_download(self, server: MockS3Server) -> None:
        pack = largest_pack(server)
        content = bytearray(pack.read_bytes())
        content[50] ^= 1
        pack.unlink()
        pack.write_bytes(content)
        server.resets.add(pack)
        error = failed_check()
        assert "returned error" in error.detail
        assert error.cause.value == "repository-damaged"

    def test_download_cap_is_no_damage(self, server: MockS3Server) -> None:
        server.refusals[largest_pack(server)] = (403, "AccessDenied", "Download bandwidth cap exceeded.")
        assert failed_check().cause.value == "target-denied"

    @pytest.mark.parametrize(("status", "cause"), [(429, "target-error"), (404, "repository-missing")])
    def test_repository_is_missing_only_if_the_server_says_so(
        self, server: MockS3Server, status: int, cause: str
    ) -> None:
        server.refusals[server.directory / "config"] = (status, "", "")
        assert cause_of_failure(restic.Restic(JOB)) == cause

    def test_negated_exclusion_keeps_its_file(
        self, saved: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
    ) -> None:
        monkeypatch.setattr(Source, "directory", tmp_path)
        for name in ("keep.log", "other.log"):
            (tmp_path / name).touch()
        excludes = ("*.log", "!keep.log")
        run_restic(saved, "backup", *sources.exclude_options(Source("data"), excludes), str(tmp_path))
        assert [Path(line).name for line in run_restic(saved, "ls", "latest").split() if ".log" in line] == ["keep.log"]
        assert sources.has_files(Source("data"), excludes)
        assert not sources.has_files(Source("data"), excludes[::-1])
