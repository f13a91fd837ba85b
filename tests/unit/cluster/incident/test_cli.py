"""`nasclustergui incident`, run on a recording so that no cluster is needed."""

import json
import time
from contextlib import closing
from pathlib import Path

import pytest

from nasclustergui.__main__ import main
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.recording.file import RecordedAnswer, RecordingFile, StreamEntry
from nasclustergui.recording.metadata import recording_metadata

NOW = 1_790_000_000.0


@pytest.fixture
def source(tmp_path: Path) -> Path:
    path = tmp_path / "kept.nasrec"
    with closing(
        RecordingFile.create(path, recording_metadata(Profile("fra", (NodeProfile("fra-a", "192.168.7.11"),))))
    ) as file:
        said = RecordedAnswer("fra-a", "uptime", NOW - 600, NOW, b'{"status": 0, "stdout": "fra-a", "stderr": ""}')
        file.add(
            [said],
            {"metrics fra-a": [StreamEntry(NOW - 60, b"1.0")], "logs fra-a": [StreamEntry(NOW - 50, b'"hello"')]},
        )
    return path


def incident(source: Path, *words: str) -> int:
    return main(["--recording", str(source), "incident", *words])


def test_anonymized_bundle_without_logs(source: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    target = tmp_path / "sent.nasrec"
    assert incident(source, str(target), "--anonymize", "--without", "logs", "--json") == 0
    result = json.loads(capsys.readouterr().out)
    assert result["names"]["fra-a"] == "node1"
    assert set(result["parts"]) == {"readings", "metrics"}
    assert result["size"] == target.stat().st_size
    with closing(RecordingFile(target)) as file:
        assert file.requests() == [("node1", "uptime")]
        assert file.stream_names() == ["metrics node1"]


def test_name_mapping_is_printed(source: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert incident(source, str(tmp_path / "sent.nasrec"), "--replace", "blue") == 0
    assert "node1\tfra-a" in capsys.readouterr().out.splitlines()


@pytest.mark.parametrize(
    ("words", "said"),
    [
        (["kept.nasrec"], "exists"),
        (["no/such/folder.nasrec"], "cannot be written"),
        (["new.nasrec", "--from", "soon"], "not a valid time"),
        (["new.nasrec", "--from", "2026-01-01", "--to", "2026-01-02"], "Nothing was recorded"),
        (["new.nasrec", "--from", "2026-01-02", "--to", "2026-01-01"], "end must be after the start"),
    ],
)
def test_invalid_arguments_write_no_file(
    source: Path, words: list[str], said: str, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(source.parent)
    before = sorted(source.parent.iterdir())
    assert incident(source, *words) == 2
    assert said in capsys.readouterr().err
    assert sorted(source.parent.iterdir()) == before


def test_range_may_end_after_the_playback_time(source: Path, tmp_path: Path) -> None:
    """`--to` may be any time in the recording, even after `--at`."""
    target = tmp_path / "sent.nasrec"
    last = time.strftime("%H:%M:%S", time.localtime(NOW))
    words = ["--recording", str(source), "--at", time.strftime("%H:%M", time.localtime(NOW - 300)), "incident"]
    assert main([*words, str(target), "--to", last]) == 0
    with closing(RecordingFile(target)) as file:
        assert file.time_span()[1] == NOW


def test_words_that_cannot_be_replaced_are_reported(
    source: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    assert incident(source, str(tmp_path / "sent.nasrec"), "--replace", "tank") == 0
    assert "the application needs them: tank." in capsys.readouterr().err


def test_time_out_of_range_names_the_allowed_range(
    source: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    assert incident(source, str(tmp_path / "sent.nasrec"), "--from", "2001-01-01") != 0
    assert "The time must be between" in capsys.readouterr().err
