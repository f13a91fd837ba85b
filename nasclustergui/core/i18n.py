"""Translations. `_()` marks and translates every text that users read; see docs/translations.md."""

import gettext
import os
import re
from collections.abc import Iterable
from functools import cache
from pathlib import Path

from nasclustergui.core.resources import bundled_path

DOMAIN = "nasclustergui"
LOCALES = bundled_path("locale")

_translations = gettext.NullTranslations()
_language = "en"
_source_texts: dict[str, str] = {}  # Translation → the English text that most recently produced it


def languages() -> tuple[str, ...]:
    """Return the codes of the supported languages, such as "en" and "de"."""
    return _languages_in(LOCALES)


@cache
def _languages_in(locales: Path) -> tuple[str, ...]:
    """List the folder only once, since the parser of every command asks for the languages."""
    return ("en", *sorted(folder.name for folder in locales.glob("[a-z][a-z]")))


def set_language(language: str | None = None) -> None:
    """Activate a language. None selects it from LANGUAGE, LC_ALL, LC_MESSAGES and LANG."""
    global _language, _translations
    preferred = [language] if language else _from_environment()
    known = languages()
    selected = next((name[:2].lower() for name in preferred if name[:2].lower() in known), "en")
    if selected == _language:  # The window calls this again after loading the settings.
        return
    _language = selected
    _source_texts.clear()
    _translations = gettext.translation(DOMAIN, LOCALES, languages=[selected], fallback=True)


def language() -> str:
    """Return the code of the active language, which also determines number formats."""
    return _language


def _from_environment() -> list[str]:
    for name in ("LANGUAGE", "LC_ALL", "LC_MESSAGES", "LANG"):
        if value := os.environ.get(name):
            return value.split(":")
    return []


def _(message: str) -> str:
    # gettext translates the empty string to the catalogue's header.
    return _note_source(message, _translations.gettext(message)) if message else message


def _note_source(message: str, translation: str) -> str:
    if _language != "en":
        _source_texts[translation] = message
    return translation


def untranslated_text(translation: str) -> str:
    """Return the English original of a text that has just been translated, as an ID for all languages."""
    return _source_texts.get(translation, translation)


def retranslate(text: str, translation: str) -> str:
    """Translate a stored text if it was made from the English original of `translation`, a text with placeholders."""
    pattern = re.sub(r"\\\{(\w+)\\\}", r"(?P<\1>.{0,300}?)", re.escape(untranslated_text(translation)))
    match = re.fullmatch(pattern, text)
    return translation.format(**match.groupdict()) if match else text


def N_(message: str) -> str:
    """Mark a constant for translation without translating it yet. Pass it to `_()` where it is used."""
    return message


def pgettext(context: str, message: str) -> str:
    """Translate an ambiguous text, such as "Open" as a state or an action. `context` selects the meaning."""
    return _note_source(message, _translations.pgettext(context, message))


def ngettext(singular: str, plural: str, n: int) -> str:
    """Translate a text with a singular and a plural form."""
    return _translations.ngettext(singular, plural, n)


def join_sentences(*texts: str) -> str:
    """Join texts into sentences, skipping empty ones and adding missing full stops.

    Error messages have no full stop, because they are also shown on their own in badges.
    """
    stripped = (text.strip() for text in texts)
    return " ".join(text if text[-1] in ".!?:…" else f"{text}." for text in stripped if text)


def summarize_names(names: Iterable[str], limit: int = 4) -> str:
    """List the first few names and the number of remaining ones, without duplicates."""
    unique = list(dict.fromkeys(names))
    shown = ", ".join(unique[:limit])
    remaining = len(unique) - limit
    return _("{names} and {n} more").format(names=shown, n=remaining) if remaining > 0 else shown
