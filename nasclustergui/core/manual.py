"""The bundled user manual: its pages, their headings, and a full-text search."""

import posixpath
import re
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache, cached_property
from pathlib import Path
from urllib.parse import unquote

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.resources import bundled_path

HOME_TOPIC = "index"
FOLDERS = {"en": "user", "de": "de"}  # The manual of each language
MAX_SEARCH_HITS = 50
# Topics of earlier releases whose pages have become sections of others
MERGED_TOPICS = {
    "consul-nodes": "cluster-store#join-a-node",
    "failure-simulation": "overview#simulate-failures",
    "switch-store": "cluster-store#switch-between-etcd-and-consul",
    "what-to-monitor": "prometheus#what-to-monitor",
}

_CONTENTS_PAGE = re.compile(r" *- (\S+\.md)")
_CONTENTS_CHAPTER = re.compile(r" *- (.+):")
_HEADING_OR_CODE = re.compile(r"^( *)```.*?^\1```|^#+ (?P<heading>[^\n]+)", re.DOTALL | re.MULTILINE)
_COMMENT = re.compile(r"<!--.*?-->\n*", re.DOTALL)
_IMAGE = re.compile(r"(?:^ +)?!\[[^]]*\]\([^)]*\)\n*", re.MULTILINE)
_LINK = re.compile(r"\[([^]]*)\]\([^)]*\)")
_MARKUP = re.compile(r"[*`|]|-{3,}")


@dataclass(frozen=True)
class ManualSection:
    """A heading and the text up to the next one, without markup."""

    heading: str
    text: str

    @property
    def anchor(self) -> str:
        """The name by which links refer to the heading, as on GitHub."""
        return re.sub(r"[^\w\- ]", "", self.heading.lower()).replace(" ", "-")


@dataclass(frozen=True)
class ManualPage:
    """One page.

    Attributes:
        path: Relative to `manual_root()`, such as "user/storage/quotas.md".
        chapter: The title of its chapter, or "" for the home page.
    """

    path: str
    chapter: str
    markdown: str

    @property
    def topic(self) -> str:
        """The page's name in every language, such as "quotas"."""
        return posixpath.basename(self.path).removesuffix(".md")

    @property
    def title(self) -> str:
        return self.sections[0].heading if self.sections else self.topic

    @property
    def markdown_without_images(self) -> str:
        return _IMAGE.sub("", self.markdown)

    @cached_property
    def sections(self) -> tuple[ManualSection, ...]:
        text = self.markdown_without_images
        headings = [match for match in _HEADING_OR_CODE.finditer(text) if match["heading"]]
        ends = [*(match.start() for match in headings[1:]), len(text)]
        return tuple(
            ManualSection(_plain_text(match["heading"]), _plain_text(text[match.end() : end]))
            for match, end in zip(headings, ends, strict=False)
        )

    def section_number(self, anchor: str) -> int:
        """Return the position of the section with this anchor, or 0 for the top of the page."""
        return next((number for number, section in enumerate(self.sections) if section.anchor == anchor), 0)


@dataclass(frozen=True)
class ManualLocation:
    """A page and the position of one of its sections."""

    page: ManualPage
    section: int = 0


def manual_root() -> Path:
    """Return the folder with the manuals and their pictures: a resource if installed, `docs` in a checkout."""
    installed = bundled_path("manual")
    return installed if installed.is_dir() else bundled_path().parent / "docs"


@cache
def manual_pages(language: str) -> tuple[ManualPage, ...]:
    """Return the pages in the order of the contents, in English if there is no translation. Raises NasError."""
    root = manual_root()
    folder = FOLDERS.get(language, FOLDERS["en"])
    contents = root / "mkdocs.yml" if (root / "mkdocs.yml").exists() else root.parent / "mkdocs.yml"
    try:
        return tuple(
            ManualPage(path, chapter, _COMMENT.sub("", (root / path).read_text("utf-8")))
            for chapter, path in _read_contents(contents.read_text("utf-8"))
            if path.startswith(f"{folder}/")
        )
    except (OSError, UnicodeError) as error:
        hint = _("Reinstall the application.")
        raise NasError(_("The manual cannot be read."), hint=hint, details=str(error)) from error


def _read_contents(configuration: str) -> Iterator[tuple[str, str]]:
    """Yield the chapter and path of each page in the navigation of the MkDocs configuration."""
    chapter = ""
    for line in configuration.partition("\nnav:")[2].splitlines():
        if match := _CONTENTS_CHAPTER.fullmatch(line):
            chapter = match[1]
        elif match := _CONTENTS_PAGE.fullmatch(line):
            yield "" if match[1].endswith(f"/{HOME_TOPIC}.md") else chapter, match[1]


def find_topic(topic: str, language: str) -> ManualLocation | None:
    """Return the place of a topic such as "quotas" or "connect#settings".

    The anchor is always the English one. Translations have the same headings in the same order.
    """
    name, _hash, anchor = MERGED_TOPICS.get(topic.partition("#")[0], topic).partition("#")
    english, translated = (_page_of_topic(name, code) for code in ("en", language))
    if english is None or translated is None:
        return None
    is_same_outline = len(english.sections) == len(translated.sections)
    return ManualLocation(translated, english.section_number(anchor) if is_same_outline else 0)


def topic_of(location: ManualLocation) -> str:
    """Return the topic for which `find_topic` gives this place."""
    english = _page_of_topic(location.page.topic, "en")
    if english is None or len(english.sections) != len(location.page.sections):
        return location.page.topic
    return f"{english.topic}#{english.sections[location.section].anchor}"


def _page_of_topic(topic: str, language: str) -> ManualPage | None:
    return next((page for page in manual_pages(language) if page.topic == topic), None)


def resolve_link(page: ManualPage, link: str) -> ManualLocation | None:
    """Return where a relative link on the page leads, or None if that is not part of the manual."""
    file, _hash, anchor = unquote(link).partition("#")
    path = posixpath.normpath(posixpath.join(posixpath.dirname(page.path), file)) if file else page.path
    target = next((other for language in FOLDERS for other in manual_pages(language) if other.path == path), None)
    return None if target is None else ManualLocation(target, target.section_number(anchor))


def search_manual(query: str, language: str) -> list[ManualLocation]:
    """Return the sections that contain all words of the query. Those with the words in their headings come first."""
    words = query.lower().split()
    ranked: list[tuple[tuple[int, int, int], ManualLocation]] = []
    for page in manual_pages(language) if words else ():
        for number, section in enumerate(page.sections):
            heading = section.heading.lower()
            text = section.text.lower()
            if all(word in heading or word in text for word in words):
                rank = (
                    sum(word in heading for word in words),
                    sum(word in page.title.lower() for word in words),
                    sum(map(text.count, words)),
                )
                ranked.append((rank, ManualLocation(page, number)))
    ranked.sort(key=lambda entry: entry[0], reverse=True)
    return [hit for _rank, hit in ranked[:MAX_SEARCH_HITS]]


def _plain_text(markdown: str) -> str:
    return " ".join(_MARKUP.sub("", _LINK.sub(r"\1", markdown)).split())
