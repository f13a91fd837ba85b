"""`docker stack …`: how files are located, and what is saved about a deployment."""

import json
from pathlib import Path

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NotConfirmed, NotFound
from nasclustergui.local.paths import data_dir
from nasclustergui.subsystems.docker.compose.source import StackSource, load_stack_source, save_stack_source
from tests.support.platforms import needs_posix
from tests.support.stack_states import one_service, read_stack, swarm_running
from tests.unit.subsystems.docker.test_cli import FakeSession, run


@pytest.fixture
def session() -> FakeSession:
    return FakeSession()


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path / "data"))
    monkeypatch.setenv("HOME", str(tmp_path))
    project = tmp_path / "project"
    project.mkdir()
    monkeypatch.chdir(project)
    return project.resolve()


@needs_posix("POSIX paths and file modes")
def test_relative_mount_is_independent_of_how_file_is_named(
    session: FakeSession, folder: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    (folder / "c.yml").write_text(one_service("volumes: ['./data:/data']"))
    (folder / ".env").mkdir()  # a Python virtual environment
    (folder.parent / "link").symlink_to(folder)
    for name in ("c.yml", "../project/./c.yml", "../link/c.yml", "~/project/c.yml", str(folder / "c.yml")):
        run(session, "stack diff", name, "wiki")
        assert f"{folder}/data:/data" in capsys.readouterr().out


@pytest.mark.parametrize("name", [".env", "app.env"])
def test_oversized_referenced_file_is_rejected(session: FakeSession, folder: Path, name: str) -> None:
    (folder / "c.yml").write_text(one_service("env_file: app.env"))
    (folder / "app.env").touch()
    (folder / name).write_text("A=1\n" * 300_000)
    with pytest.raises(InvalidInput, match=f"{name} could not be read.*exceeds the size limit"):
        run(session, "stack diff c.yml wiki")


def test_redeploy_uses_saved_files_and_variables(
    session: FakeSession, folder: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (folder / "c.yml").write_text(one_service("environment: {DB_PASSWORD: $PW, SIZE: $SIZE}"))
    (folder / "o.yml").write_text("services: {app: {image: 'wiki:$TAG'}}")
    monkeypatch.setenv("SIZE", "large")
    run(session, "stack deploy c.yml wiki --override o.yml --var TAG=4 --var PW=hunter2 --yes")
    (record,) = (data_dir() / "stacks").rglob("*.json")
    assert "hunter2" not in record.read_text()

    monkeypatch.chdir(folder.parent)
    monkeypatch.delenv("SIZE")
    with pytest.raises(InvalidInput, match="not saved: PW"):
        run(session, "stack redeploy wiki --yes")
    monkeypatch.setenv("PW", "hunter2")
    run(session, "stack redeploy wiki --var TAG=5 --yes")
    sent = json.loads(session.ran[-1][1].stdin)["services"]["app"]
    assert (sent["image"], sent["environment"]) == ("wiki:5", {"DB_PASSWORD": "hunter2", "SIZE": "large"})


@pytest.mark.parametrize("options", ["--yes", "--yes --json"])
def test_unattended_deployment_prints_each_warning_once(session, folder, capsys, options):
    compose = one_service("container_name: wiki")
    (folder / "c.yml").write_text(compose)
    (warning,) = read_stack(compose).warnings
    run(session, f"stack deploy c.yml wiki {options}")
    assert capsys.readouterr().err.count(str(warning)) == 1


def test_source_is_saved_only_if_deployment_ran_or_was_unneeded(session: FakeSession, folder: Path) -> None:
    (folder / "c.yml").write_text(one_service())
    assert run(session, "stack deploy c.yml wiki --dry-run") is Exit.OK
    with pytest.raises(NotConfirmed):
        run(session, "stack deploy c.yml wiki")
    with pytest.raises(NotFound, match="no record of the Compose files"):
        run(session, "stack redeploy wiki --yes")
    session.state = swarm_running(read_stack(one_service()))
    with pytest.raises(AlreadyInEffect):
        run(session, "stack deploy c.yml wiki --yes")
    assert load_stack_source(session.profile.name, "wiki") == StackSource((str(folder / "c.yml"),))


@pytest.mark.usefixtures("folder")
@pytest.mark.parametrize("source", [StackSource(("",)), StackSource(("/opt/c.yml",), edited=True)])
def test_text_that_is_in_no_file_cannot_be_redeployed(session: FakeSession, source: StackSource) -> None:
    save_stack_source(session.profile.name, "wiki", source)
    with pytest.raises(InvalidInput, match="not saved in a file"):
        run(session, "stack redeploy wiki --yes")


@needs_posix("POSIX paths and file modes")
@pytest.mark.usefixtures("folder")
@pytest.mark.parametrize("content", ["", "[]", '{"files": [1], "variables": {}, "secret_variables": [], "edited": 0}'])
def test_a_damaged_record_is_refused(session: FakeSession, content: str) -> None:
    save_stack_source(session.profile.name, "wiki", StackSource(("/opt/c.yml",)))
    (record,) = (data_dir() / "stacks").rglob("*.json")
    record.write_text(content)
    with pytest.raises(InvalidInput, match="damaged"):
        run(session, "stack redeploy wiki --yes")
