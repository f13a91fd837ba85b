"""Choose test parts by tier, name, changed files and shard."""

import re
import tomllib
from collections.abc import Sequence
from fnmatch import fnmatchcase
from functools import cache
from pathlib import PurePosixPath

from tests.tools.parts import ROOT, Part, parts
from tests.tools.tiers import Tier

FOLDERS_FILE = ROOT / "tests" / "folders.toml"
DEFAULT_TIERS = {Tier.QUICK, Tier.DEFAULT}
TIER_WORDS = {"quick": {Tier.QUICK}, "extended": {Tier.EXTENDED}, "all": set(Tier)}
OWN_FILE = 100  # closer than any folder


def select_parts(words: Sequence[str]) -> list[Part]:
    """Select parts by tier and name; "lab" selects all "lab/…" parts. Raises ValueError for an unknown name."""
    all_parts = list(parts())
    names = [word for word in words if word not in TIER_WORDS]
    tiers = {tier for word in words for tier in TIER_WORDS.get(word, ())} if words else DEFAULT_TIERS
    for name in names:
        if not any(matches_name(part, name) for part in all_parts):
            raise ValueError(f"unknown part “{name}”; `./run test all --status` lists the parts")
    selected = []
    for part in all_parts:
        is_named = any(matches_name(part, name) for name in names)
        if Tier.ALL in tiers or (is_named and part.tests):
            selected.append(part)
        elif is_named or part.tier in tiers:
            selected.append(part.short_form())
    return selected


def matches_name(part: Part, pattern: str) -> bool:
    return fnmatchcase(part.name, pattern) or part.name.startswith(f"{pattern}/")


def select_shard(wanted: Sequence[Part], index: int, count: int) -> list[Part]:
    """Return the wanted parts of one shard. Only the names of all parts decide, so every machine agrees."""
    names = sorted(part.name for part in parts())[index - 1 :: count]
    return [part for part in wanted if part.name in names]


def select_for_changes(files: Sequence[str]) -> list[Part]:
    """Return the quick tier and the parts that the changed files concern, the closest first."""
    if not files:
        return []
    depths = {part: closeness(part, files) for part in parts()}
    selected = [part for part in depths if part.tier is Tier.QUICK or depths[part]]
    return sorted(selected, key=lambda part: (part.tier is not Tier.QUICK, -depths[part]))


@cache
def declarations() -> dict[str, list[str]]:
    """Return the patterns of the parts that test each folder."""
    tables = tomllib.loads(FOLDERS_FILE.read_text("utf-8"))
    return {
        str(PurePosixPath(parent, folder)): patterns.split()
        for parent, table in tables.items()
        for folder, patterns in table.items()
    }


def declared_folders(part: Part) -> list[str]:
    return [folder for folder, names in declarations().items() if any(matches_name(part, name) for name in names)]


def contains(folder: str, file: str) -> bool:
    """Return whether a declared folder contains the file. "FOLDER/*" leaves out the subfolders."""
    if folder.endswith("*"):
        return PurePosixPath(file).parent == PurePosixPath(folder).parent
    return f"{file}/".startswith(f"{folder}/")


def closeness(part: Part, files: Sequence[str]) -> int:
    """Return the depth of the part's deepest folder with a change, or 0 if no change concerns it."""
    if any(contains(test, file) for test in part.tests for file in files):
        return OWN_FILE
    folders = [folder for folder in declared_folders(part) if any(contains(folder, file) for file in files)]
    if folders:
        return max(folder.count("/") + 1 for folder in folders)
    return int(not _imported_helpers(part).isdisjoint(files))


def _imported_helpers(part: Part) -> set[str]:
    """Return the paths that the modules would have which the part's files import from `tests`."""
    source = "".join((ROOT / test).read_text("utf-8") for test in part.tests if test.endswith(".py"))
    modules = set()
    for module, names in re.findall(r"^from (tests\.\S+) import (.*)", source, re.MULTILINE):
        modules |= {module, *(f"{module}.{name}" for name in re.findall(r"\w+", names))}
    return {f"{module.replace('.', '/')}.py" for module in modules}
