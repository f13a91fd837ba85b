"""The manual quotes the application exactly, its English and German pages match, and its links work.

Text in **bold** or *italics* must be a UI text: a button, page, state, or message or clause of one, with "…" for
variable parts. Plain emphasis starts with a lower-case letter or ends like a sentence.
"""

import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from functools import cache
from pathlib import Path

import pytest
from hatchling.builders.wheel import WheelBuilder

from nasclustergui.core.manual import FOLDERS, manual_pages, resolve_link
from nasclustergui.subsystems.gluster.sections import pool_sections, volume_section_groups
from tests.support.source import PACKAGE
from tests.tools import catalogue

DOCS = PACKAGE.parent / "docs"
MANUALS = ("user", "de")  # the folders of the English and the German manual
PAGES = sorted(page for manual in MANUALS for page in (DOCS / manual).rglob("*.md"))
CODE = re.compile(r"^( *)```.*?^\1```|`[^`\n]+`", re.DOTALL | re.MULTILINE)
MARKED = re.compile(r"(\*\*?)(?=\S)(.+?)\1", re.DOTALL)
LINK = re.compile(r"\]\(([^)\s]+)\)")
SHOWN = re.compile(r"/images/[\w.-]+|--[a-z][\w-]+")
STARTS = re.compile(r"[A-ZÄÖÜ]|etcd |glusterd |node\d|\d+ ")
PLACEHOLDER = re.compile(r"\{[^{}]*\}")
NAME = r"(?:…|data|etcd|GlusterFS|\S*\d\S*)"  # what the pages use for placeholders: the volume data, node3, 14:02:58


def page_id(page: Path) -> str:
    return page.relative_to(DOCS).as_posix()


def quoted_ui_texts(page: Path) -> Iterator[str]:
    """Yield the page's quotations of UI text. "Bricks → Add bricks…" counts as two."""
    for _mark, text in MARKED.findall(CODE.sub("`", page.read_text("utf-8"))):
        if text[-1] not in ".:?!":
            yield from (words for words in re.split(" [→·] ", " ".join(text.split())) if STARTS.match(words))


def clauses(text: str) -> Iterator[str]:
    """Yield the text and each run of its clauses. "Peer x is offline, its bricks are running." gives three."""
    parts = re.split(r"(?<=[:;,.]) | (?=\()", text)
    for start in range(len(parts)):
        for end in range(start, len(parts)):
            yield " ".join(parts[start : end + 1]).rstrip(":;,.")


@cache
def ui_texts(folder: str) -> tuple[set[str], list[list[str]]]:
    """Return the UI texts in a manual's language: as they are, and split at their placeholders."""
    texts: set[str] = set()
    if folder == "de":
        for message in catalogue.read("de"):
            texts.update(catalogue.forms(message.string))
    else:
        for text in catalogue.source_texts():
            texts.update([text.singular, *text.plurals])
    quotable = {clause for text in texts for clause in clauses(text)}
    templates = [PLACEHOLDER.split(text) for text in quotable if "{" in text]
    return quotable, [parts for parts in templates if len(re.findall(r"\w", "".join(parts))) > 4]


def is_ui_text(folder: str, words: str) -> bool:
    quotable, templates = ui_texts(folder)
    return words in quotable or any(
        words.startswith(parts[0])
        and words.endswith(parts[-1])
        and all(part in words for part in parts)  # saves compiling the pattern
        and re.fullmatch(NAME.join(map(re.escape, parts)), words)
        for parts in templates
    )


@pytest.mark.parametrize(
    ("folder", "words", "expected"),
    [
        ("user", "Start offline bricks…", True),
        ("user", "Start offline bricks", False),
        ("user", "Start offline brick…", False),
        ("user", "node3 is not responding", True),
        ("user", "Volume …: 2 of 3 replicas online", True),
        ("user", "Offline-Bricks starten…", False),
        ("de", "Offline-Bricks starten…", True),
        ("de", "node3 antwortet nicht", True),
    ],
)
def test_ui_text_is_recognised(folder: str, words: str, expected: bool) -> None:
    assert is_ui_text(folder, words) == expected


@pytest.mark.parametrize("page", PAGES, ids=page_id)
def test_manual_quotes_only_existing_ui_text(page: Path) -> None:
    manual = page.relative_to(DOCS).parts[0]
    wrong = [words for words in quoted_ui_texts(page) if not is_ui_text(manual, words)]
    assert not wrong, "not UI texts; mere emphasis must start in lower case or end like a sentence"


@pytest.mark.parametrize("name", sorted({page_id(page).partition("/")[2] for page in PAGES}))
def test_both_languages_have_the_same_images_and_options(name: str) -> None:
    english, german = ((DOCS / folder / name).read_text("utf-8") for folder in MANUALS)
    assert set(SHOWN.findall(german)) == set(SHOWN.findall(english)), "the images or options differ"


def test_sections_of_a_volume_are_named_with_their_tab() -> None:
    tabs = {section.title: group.title for group in volume_section_groups() for section in group.sections}
    pool_titles = {section.title for section in pool_sections()}
    text = "".join(page.read_text("utf-8") for page in (DOCS / "user/storage").iterdir())
    paths = re.findall(r"volume[^.\n]*?(?:open|choose) \*\*(?:(\w+) → )?([\w -]+)\*\*", text)
    named = {(tab, title) for tab, title in paths if title in tabs.keys() - pool_titles}
    assert ("Capacity", "Rebalance") in named
    assert named == {(tabs[title], title) for _tab, title in named}


@cache
def anchors(page: Path) -> set[str]:
    """Return the anchors of the page's headings."""
    titles = re.findall(r"^#+ (.+)$", CODE.sub(lambda code: code[0].strip("`"), page.read_text("utf-8")), re.MULTILINE)
    return {re.sub(r"[^\w\- ]", "", title.lower()).replace(" ", "-") for title in titles}


@pytest.mark.parametrize("page", PAGES, ids=page_id)
def test_links_have_targets(page: Path) -> None:
    for link in LINK.findall(CODE.sub("`", page.read_text("utf-8"))):
        file, _hash, anchor = link.partition("#")
        to = page.parent / file if file else page
        if "://" not in link:
            assert to.is_file(), link
            assert not anchor or anchor in anchors(to), link


@pytest.mark.parametrize("language", ["en", "de"])
def test_bundled_manual_has_every_page_and_no_link_leaves_it(language: str) -> None:
    pages = manual_pages(language)
    assert {DOCS / page.path for page in pages} == set((DOCS / FOLDERS[language]).rglob("*.md"))
    assert len({page.topic for page in pages}) == len(pages), "file names must be unique, because they are the topics"
    for page in pages:
        for link in LINK.findall(CODE.sub("`", page.markdown)):
            assert link.startswith("https://") or "/images/" in link or resolve_link(page, link), link


def test_wheel_has_the_manual(tmp_path: Path) -> None:
    wheel = next(WheelBuilder(str(PACKAGE.parent)).build(directory=str(tmp_path), versions=["standard"]))
    shutil.unpack_archive(wheel, tmp_path / "installed", "zip")
    bundled = tmp_path / "installed/nasclustergui/resources/manual"
    for file in (*PAGES, *(DOCS / "images").iterdir()):
        assert (bundled / file.relative_to(DOCS)).is_file()
    command = (sys.executable, "-m", "nasclustergui", "--language", "de", "help", "quotas")
    done = subprocess.run(command, cwd=tmp_path / "installed", capture_output=True, check=True)
    assert done.stdout.decode().startswith("# Quota")


def test_pages_in_subfolders_are_checked() -> None:
    assert {DOCS / manual / "storage/volumes.md" for manual in MANUALS} <= set(PAGES)


@pytest.mark.parametrize("page", [page for page in PAGES if page.parent.name != "reference"], ids=page_id)
def test_task_page_has_a_picture_before_its_second_section(page: Path) -> None:
    introduction_and_first_section = CODE.sub("`", page.read_text("utf-8")).split("\n## ")[:2]
    assert any("![" in part for part in introduction_and_first_section)
