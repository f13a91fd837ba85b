"""Maintain the gettext catalogues in `resources/locale`; see docs/translations.md.

`./run texts` updates each language's `.po` file from the source and compiles it. `./run texts LANGUAGE` starts a new
language. CI runs `problems`.
"""

import ast
import io
import re
import sys
from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import UTC, datetime
from functools import cache
from pathlib import Path
from string import Formatter

from babel.messages import Catalog, Message
from babel.messages.mofile import write_mo
from babel.messages.pofile import read_po, write_po

from nasclustergui.core.i18n import DOMAIN
from nasclustergui.subsystems.docker.flags import SERVICE_FLAGS
from tests.support.source import PACKAGE, calls

LOCALES = PACKAGE.parent / "resources" / "locale"
MARKERS = ("_", "N_", "ngettext", "pgettext")
ENDING = re.compile(r"(…|[.:?!]?)(\s*)$")
ABBREVIATION_DOT = re.compile(r"(?<=Dez)\.$")
MARKUP = re.compile(r"<[^>]+>|`|%(?:\(\w+\))?[rs]\b")
# A fixed date keeps the files unchanged as long as their texts are.
HEADER_DATE = datetime(2026, 12, 26, tzinfo=UTC)


@dataclass
class SourceText:
    """A translatable text. `plurals` has more than one entry if its uses disagree."""

    singular: str
    context: str | None
    plurals: set[str] = field(default_factory=set)
    files: set[str] = field(default_factory=set)


@cache
def source_texts() -> list[SourceText]:
    """Return every translatable text of the application, sorted by file."""
    texts: dict[tuple[str, str | None], SourceText] = {}
    for path, context, singular, plural in _marked_texts():
        text = texts.setdefault((singular, context), SourceText(singular, context))
        text.files.add(path.relative_to(PACKAGE.parent).as_posix())
        text.plurals.add(plural)
    for text in texts.values():
        if text.plurals == {""}:
            text.plurals.clear()
    return sorted(texts.values(), key=lambda text: (min(text.files), text.singular, text.context or ""))


def _marked_texts() -> Iterator[tuple[Path, str | None, str, str]]:
    """Yield the path, context, singular and plural of every marked text and of the labels of Docker settings."""
    for path, name, call in calls():
        if name not in MARKERS or not isinstance(call.func, ast.Name):
            continue
        strings = [arg.value for arg in call.args if isinstance(arg, ast.Constant) and isinstance(arg.value, str)]
        if name == "pgettext" and len(strings) == 2:
            yield path, strings[0], strings[1], ""
        elif name == "ngettext" and strings:
            yield path, None, strings[0], strings[1]
        elif strings:
            yield path, None, strings[0], ""
    flags_module = PACKAGE / "subsystems" / "docker" / "flags.py"
    for name, flag in SERVICE_FLAGS.items():
        for label in (flag.title, flag.subtitle, *flag.form[:1]):
            if label and label != name:
                yield flags_module, None, label, ""


def po_file(language: str) -> Path:
    return LOCALES / language / "LC_MESSAGES" / f"{DOMAIN}.po"


def read(language: str) -> Catalog:
    """Read the catalogue of a language; it is empty for a new one."""
    if not po_file(language).exists():
        return Catalog(locale=language)
    with po_file(language).open("rb") as file:
        return read_po(file, locale=language)


def forms(text: str | tuple[str, ...] | list[str] | None) -> list[str]:
    """Return the singular and plural forms of a message's `id` or `string` as a list."""
    return list(text) if isinstance(text, tuple | list) else [text or ""]


def update(language: str) -> int:
    """Synchronize the `.po` file with the source, compile it, and return the number of untranslated texts."""
    previous = read(language)
    catalog = Catalog(
        locale=language,
        project="NAS Cluster GUI",
        header_comment="# Translation of NAS Cluster GUI. Run `./run texts` after editing this file.",
        msgid_bugs_address=" ",
        last_translator="NAS Cluster GUI",
        language_team=language,
        creation_date=HEADER_DATE,
        revision_date=HEADER_DATE,
        fuzzy=False,
    )
    for text in source_texts():
        message = Message(
            id=(text.singular, max(text.plurals)) if text.plurals else text.singular,
            string=("",) * catalog.num_plurals if text.plurals else "",
            context=text.context,
            locations=[(file, None) for file in sorted(text.files)],
        )
        known = previous.get(text.singular, text.context)
        if known is not None and known.pluralizable == message.pluralizable:
            message.string = known.string
            message.user_comments = known.user_comments
            message.flags |= known.flags & {"fuzzy"}
        # Babel takes "80 % of" for a %-placeholder.
        message.flags.discard("python-format")
        catalog[message.id] = message
    po_file(language).parent.mkdir(parents=True, exist_ok=True)
    with po_file(language).open("wb") as file:
        write_po(file, catalog, width=0, include_lineno=False)
    po_file(language).with_suffix(".mo").write_bytes(_compile(read(language)))
    return sum(not all(forms(message.string)) for message in catalog if message.id)


def _compile(catalog: Catalog) -> bytes:
    compiled = io.BytesIO()
    write_mo(compiled, catalog)
    return compiled.getvalue()


def problems(language: str) -> Iterator[str]:
    """Yield the missing, obsolete and invalid translations."""
    catalog = read(language)
    messages = {(forms(message.id)[0], message.context): message for message in catalog if message.id}
    for text in source_texts():
        message = messages.pop((text.singular, text.context), None)
        if len(text.plurals) > 1:
            yield f"used with different plurals, or with and without one: {text.singular!r}"
        elif message is None or forms(message.id) != [text.singular, *text.plurals]:
            yield f"missing: {text.singular!r}"
        else:
            yield from _message_problems(message, catalog.num_plurals)
    for singular, _context in messages:
        yield f"no longer used: {singular!r}"
    if po_file(language).with_suffix(".mo").read_bytes() != _compile(catalog):
        yield "the compiled catalogue is out of date"


def _message_problems(message: Message, plural_count: int) -> Iterator[str]:
    english = forms(message.id)
    translations = forms(message.string)
    if message.fuzzy:
        yield f"marked as fuzzy: {english[0]!r}"
    if len(translations) != (plural_count if message.pluralizable else 1):
        yield f"wrong number of plural forms: {english[0]!r}"
    for index, translation in enumerate(translations):
        if len(translations) == len(english):
            reasons = [mismatch(english[index], translation)]
        else:  # With other plural rules, a form may correspond to either English one.
            reasons = [mismatch(original, translation) for original in english]
        if all(reasons):
            yield f"{reasons[-1]}: {english[0]!r}: {translation!r}"


def mismatch(english: str, translation: str) -> str:
    """Return why the translation cannot belong to the English text, or "" if it can."""
    if not translation:
        return "not translated"
    if _placeholders(english) != _placeholders(translation):
        return f"placeholders differ from {sorted(_placeholders(english))}"
    if ENDING.findall(english)[0] != ENDING.findall(ABBREVIATION_DOT.sub("", translation))[0]:
        return "final punctuation differs"
    if english.startswith(" ") != translation.startswith(" ") or english.count("\n") != translation.count("\n"):
        return "whitespace differs"
    if MARKUP.findall(english) != MARKUP.findall(translation):
        return "markup differs"
    return ""


def _placeholders(text: str) -> set[str]:
    """Return the placeholders of a text with their format specs, such as "share:.0f"."""
    try:
        return {f"{name}:{spec}" for _text, name, spec, _conversion in Formatter().parse(text) if name is not None}
    except ValueError:  # literal braces
        return {"?"}


def main(new_languages: list[str]) -> int:
    for language in sorted({*new_languages, *(folder.name for folder in LOCALES.iterdir())}):
        count = update(language)
        print(f"{language}: {count} to translate" if count else f"{language}: complete")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
