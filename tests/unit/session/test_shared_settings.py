"""Cluster-wide settings, stored in etcd or, for a cluster without etcd, in local files."""

from pathlib import Path
from types import SimpleNamespace
from typing import NamedTuple

import pytest

from nasclustergui.core.codec import to_json_data
from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.core.script import to_script
from nasclustergui.remote.keyvalue.txn import parse_txn
from nasclustergui.remote.keyvalue.types import Delete, Put
from nasclustergui.session import shared_settings
from nasclustergui.session.shared_settings import FilesDriver, parse, put_step

JOB = Job("test", unlisted=True)
PREFIX = "/cluster/toy/"


class Hours(NamedTuple):
    days: tuple[int, ...]
    ends: float = 0.0


class Bell(NamedTuple):
    loud: bool
    name: str = ""
    hours: tuple[Hours, ...] = ()


BELL = Bell(True, "Glocke ü", (Hours((0, 1), 7.5),))


def test_put_writes_etcd_key_and_undo_deletes_it() -> None:
    step = put_step("Save it", f"{PREFIX}bells/a", BELL, None)
    assert step.driver == "etcd"
    [written] = parse_txn(step.command.stdin.decode()).success
    assert isinstance(written, Put)
    text = written.value.decode() if isinstance(written.value, bytes) else written.value
    assert parse({"bells/a": text, "other/b": "?"}, "bells/", Bell) == ({"a": BELL}, ())
    assert step.undo_command is not None
    assert parse_txn(step.undo_command.stdin.decode()).success == (Delete(f"{PREFIX}bells/a".encode()),)


@pytest.mark.parametrize(
    "text", ["", "[]", "3", "{", '{"name": "x"}', '{"loud": "yes"}', '{"loud": true, "hours": "ab"}', "[" * 100_000]
)
def test_invalid_values_are_reported_and_skipped(text: str) -> None:
    good = '{"loud": false, "of a later release": 1}'
    assert parse({"bells/a": text, "bells/b": good}, "bells/", Bell) == ({"b": Bell(False)}, ("bells/a",))


def test_cluster_without_etcd_uses_files(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(shared_settings, "data_dir", lambda: tmp_path)
    profile = Profile("büro/1", (NodeProfile("a", "a"),))
    cluster = SimpleNamespace(profile=profile)
    driver = FilesDriver()

    def there() -> dict[str, str]:
        return shared_settings.read(cluster, PREFIX, JOB)  # type: ignore[arg-type]

    assert there() == {}
    step = put_step("Save it", f"{PREFIX}bells/a/ü", BELL, None, store=None, cluster=profile.name)
    assert "Glocke" in step.command_text
    assert "tee " in to_script(Plan("Save it", profile.name, (step,)), profile)
    driver.run("", step.command, JOB)
    assert parse(there(), "bells/", Bell) == ({"a/ü": BELL}, ())
    assert shared_settings.read(cluster, "/cluster/other/", JOB) == {}  # type: ignore[arg-type]
    assert step.undo_command is not None
    driver.run("", step.undo_command, JOB)
    assert there() == {}
    with pytest.raises(InvalidInput):
        driver.run("", Command(("tee", str(tmp_path / "x"))), JOB)
    assert to_json_data(BELL)["hours"] == [{"days": [0, 1], "ends": 7.5}]


def test_stored_value_is_verified(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(shared_settings, "data_dir", lambda: tmp_path)
    step = put_step("Save it", f"{PREFIX}bells/a", BELL, None, store=None, cluster="office")
    (stored,) = step.postconditions
    (deleted,) = step.undo_postconditions
    driver = FilesDriver()
    assert driver.verify(stored, step, JOB) == f"{PREFIX}bells/a does not exist."
    assert driver.verify(deleted, step, JOB) == ""
    driver.run("", step.command, JOB)
    assert driver.verify(stored, step, JOB) == ""
    assert driver.verify(deleted, step, JOB) == f"{PREFIX}bells/a still exists."
    Path(step.command.argv[-1]).write_text("{}")
    assert driver.verify(stored, step, JOB) == f"{PREFIX}bells/a has a different value."
