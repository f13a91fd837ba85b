"""Which parts `./run test` selects, and that no test and no folder is left out."""

import json
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from _pytest.mark.expression import Expression

from tests.tools import selection
from tests.tools.parts import ROOT, Part, parts
from tests.tools.selection import (
    contains,
    declarations,
    declared_folders,
    matches_name,
    select_for_changes,
    select_parts,
    select_shard,
)
from tests.tools.tiers import FileMarks, Tier

QUICK = {
    *("lint", "format", "types", "contracts", "docs", "python-3.14"),
    *("unit", "unit/subsystems", "gui", "gui/subsystems", "x11"),
}
MAX_DEFAULT_LAB_PARTS = 22
COLLECT = """
import json, pathlib, sys, pytest
class Listing:
    def pytest_collection_finish(self, session):
        from tests.conftest import subpart_of
        kinds = {
            (item.nodeid.partition("::")[0], subpart_of(item), *sorted({mark.name for mark in item.iter_markers()}))
            for item in session.items
        }
        pathlib.Path(sys.argv[1]).write_text(json.dumps(sorted(kinds)))
sys.exit(pytest.main(["--collect-only", "-qq", "--assert=plain", *sys.argv[2:]], plugins=[Listing()]))
"""


@pytest.fixture(scope="module")
def all_parts() -> list[Part]:
    return list(parts())


@pytest.fixture(autouse=True)
def _read_parts_once(all_parts: list[Part], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(selection, "parts", lambda: all_parts)


def names(selected: list[Part]) -> set[str]:
    return {part.name for part in selected}


def test_name_selects_a_part_or_a_group() -> None:
    unit = [f"unit{tier}{half}" for tier in ("", "/extended", "/long") for half in ("", "/subsystems")]
    assert [part.name for part in select_parts(["unit", "lint"])] == ["lint", *unit]
    lab = [part.name for part in select_parts(["lab"])]
    assert lab
    assert all(name.startswith("lab/") for name in lab)
    assert [part.name for part in select_parts(["all"])] == [part.name for part in parts()]
    with pytest.raises(ValueError, match="unknown part “unti”"):
        select_parts(["unti"])


def test_every_installer_is_built_only_in_all() -> None:
    for words, expected in ([], set()), (["package", "installers"], set()), (["all"], {"package", "installers"}):
        assert {part.name for part in select_parts(words) if "--all" in part.argv} == expected


def test_every_lab_file_is_a_part_and_window_tests_get_a_display() -> None:
    files = {path.stem.removeprefix("test_") for path in (ROOT / "tests/lab").glob("test_*.py")}
    found = {part.name.split("/")[1]: part.x11 for part in select_parts(["lab"])}
    assert found == {name: name.startswith("window") for name in files}


def test_tiers_build_on_each_other() -> None:
    quick, default, extended, whole = (names(select_parts(words)) for words in (["quick"], [], ["extended"], ["all"]))
    assert quick == QUICK
    assert quick < default < default | extended < whole
    assert not default & extended
    assert {"lab/etcd_lab", "lab/setup"} <= default
    assert {"lab/debian13", "package", "installers", "tour"} <= extended


def test_default_tier_has_every_subsystem_and_little_else() -> None:
    lab_parts = [part for part in select_parts([]) if part.uses_lab]
    subsystems = {path.parent for path in ROOT.glob("nasclustergui/subsystems/*/subsystem.py")}
    assert subsystems <= {ROOT / folder for part in lab_parts for folder in declared_folders(part)}
    assert len(lab_parts) <= MAX_DEFAULT_LAB_PARTS, "mark the new lab file as extended or long"


@pytest.mark.parametrize(("words", "is_short"), [([], True), (["all"], False), (["quick", "lab/shares"], False)])
def test_long_tests_run_in_all_and_in_named_parts(words: list[str], is_short: bool) -> None:
    (shares,) = (part for part in select_parts(words) if part.name == "lab/shares")
    assert ("not long" in shares.argv) == is_short


@pytest.mark.parametrize(
    ("source", "tier"),
    [
        ("pytestmark = [pytest.mark.lab, pytest.mark.long]", Tier.ALL),
        ("pytestmark = pytest.mark.extended", Tier.EXTENDED),
        ("@pytest.mark.long\ndef test_a(): ...\ndef test_b(): ...", Tier.DEFAULT),
        ("pytestmark = pytest.mark.lab  # not pytest.mark.long", Tier.DEFAULT),
        ("def broken(", Tier.DEFAULT),
    ],
)
def test_marks_of_a_lab_file_decide_its_tier(tmp_path: Path, source: str, tier: Tier) -> None:
    path = tmp_path / "test_example.py"
    path.write_text(source)
    assert FileMarks.read(path).tier is tier


def collect(folder: Path, *arguments: str) -> list[list[str]]:
    """Return each combination of file, subpart and marks among the tests that pytest selects."""
    listing = folder / "tests.json"
    subprocess.run([sys.executable, "-c", COLLECT, listing, *arguments], cwd=ROOT, check=True)
    return json.loads(listing.read_text())


def is_run_by(part: Part, file: str, subpart: str, marks: list[str]) -> bool:
    if not any(contains(test, file) for test in part.tests):
        return False
    if any(word.startswith("--subpart=") and word != f"--subpart={subpart}" for word in part.command):
        return False
    option, expression, *_ = part.argv[len(part.command) :]
    return option != "-m" or Expression.compile(expression).evaluate(lambda name: name in marks)


@pytest.mark.extended
def test_every_test_runs_once_in_all_and_once_in_the_short_tiers_unless_it_is_long(tmp_path: Path) -> None:
    whole = [part for part in select_parts(["all"]) if part.tests and part.name != "etcd-3.5"]  # a second etcd
    in_short_tiers = [part for part in select_parts([]) + select_parts(["extended"]) if part.name in names(whole)]
    used = set()
    for file, subpart, *marks in collect(tmp_path, "tests"):
        is_long = "long" in marks or contains("tests/release", file)
        for selected, count in (whole, 1), (in_short_tiers, 0 if is_long else 1):
            running = [part for part in selected if is_run_by(part, file, subpart, marks)]
            assert len(running) == count, (file, marks, names(running))
            used.update(running)
    assert not names([part for part in whole + in_short_tiers if part not in used]), "these parts would have no tests"


def test_plain_pytest_runs_the_quick_tier(tmp_path: Path, pytestconfig: pytest.Config) -> None:
    assert pytestconfig.getini("testpaths") == ["tests/unit", "tests/gui"]
    assert not any("extended" in kind for kind in collect(tmp_path, "-o", f"testpaths={__file__}"))


def test_every_folder_has_a_part_besides_the_unit_and_gui_tests(all_parts: list[Part]) -> None:
    others = [part for part in all_parts if part.name.partition("/")[0] not in QUICK]
    declared = {folder for part in others for folder in declared_folders(part)}
    assert not declared & {"nasclustergui", "nasclustergui/cluster", "nasclustergui/subsystems", "resources"}
    files = [path for top in ("nasclustergui", "resources") for path in (ROOT / top).rglob("*") if path.is_file()]
    folders = {file.parent.relative_to(ROOT).as_posix() for file in files if file.suffix != ".pyc"}
    missing = [name for name in folders if not any(contains(folder, f"{name}/file") for folder in declared)]
    assert not missing, "add these to tests/folders.toml"


def test_declarations_name_every_part_and_nothing_else(all_parts: list[Part]) -> None:
    assert not names([part for part in all_parts if not declared_folders(part)]) - QUICK, "add to tests/folders.toml"
    for folder, patterns in declarations().items():
        assert (ROOT / folder.removesuffix("*")).exists()
        assert [pattern for pattern in patterns if not any(matches_name(part, pattern) for part in all_parts)] == []


def test_change_selects_the_long_parts_of_its_folders_closest_first() -> None:
    selected = select_for_changes(["nasclustergui/subsystems/gluster/bitrot/plans.py"])
    assert names(selected[: len(QUICK)]) == QUICK
    assert selected[len(QUICK)].name == "lab/window_bitrot"
    assert {"lab/gluster_probes", "lab/fault_campaign/gluster"} <= names(selected)
    assert not {"lab/window_quota", "lab/cephfs", "lab/fault_campaign/ceph"} & names(selected)
    assert not any(part.is_short for part in selected)


def test_changed_test_or_helper_selects_its_parts() -> None:
    assert "lab/power" in names(select_for_changes(["tests/lab/test_power.py"]))
    assert "lab/rebuild_bare" in names(select_for_changes(["tests/lab/rebuilding.py"]))
    assert names(select_for_changes(["README.md"])) == QUICK
    assert select_for_changes([]) == []


def test_shards_divide_the_parts_whatever_their_order_and_selection(all_parts: list[Part]) -> None:
    shards = [select_shard(all_parts, index, 7) for index in range(1, 8)]
    assert sorted(part.name for shard in shards for part in shard) == sorted(names(all_parts))
    assert max(map(len, shards)) - min(map(len, shards)) <= 1
    some = all_parts[::-3]
    assert names(select_shard(some, 2, 7)) == names(shards[1]) & names(some)


def test_workflow_runs_every_shard() -> None:
    job = yaml.safe_load((ROOT / ".github/workflows/tests.yml").read_text("utf-8"))["jobs"]["nightly"]
    shards = job["strategy"]["matrix"]["shard"]
    assert shards == list(range(1, len(shards) + 1))
    assert any(f"--shard ${{{{ matrix.shard }}}}/{len(shards)}" in step.get("run", "") for step in job["steps"])
