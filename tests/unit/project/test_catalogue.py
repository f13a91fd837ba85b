"""Every text has a complete German translation with the same placeholders."""

import ast
import gettext
import re
import ssl
from collections.abc import Iterator
from pathlib import Path

import pytest

from nasclustergui.cli.arguments import build_parser
from nasclustergui.core import i18n
from nasclustergui.core.os_errors import os_error_text
from nasclustergui.subsystems.gluster.status_text import print_volume_table
from tests.recorded.pools import volume
from tests.support.source import PACKAGE, child_nodes, trees
from tests.tools import catalogue


@pytest.fixture
def german():
    i18n.set_language("de")
    yield
    i18n.set_language("en")


@pytest.mark.parametrize("language", i18n.languages()[1:])
def test_the_catalogue_is_complete(language: str) -> None:
    assert not list(catalogue.problems(language)), "after ./run texts: fill in what is empty"


@pytest.mark.parametrize(
    ("english", "text", "why"),
    [
        ("{n} of {all}", "{n} von {all}", ""),
        ("{n} of {all}", "{n} von {alle}", "placeholders differ"),
        ("Delete…", "Löschen", "final punctuation differs"),
        ("one\ntwo", "eins zwei", "whitespace differs"),
        ("Use `gluster`", "Mit gluster", "markup differs"),
        ("missing %s", "es fehlt etwas", "markup differs"),
        ("x", "", "not translated"),
    ],
)
def test_invalid_translations_are_detected(english: str, text: str, why: str) -> None:
    assert catalogue.mismatch(english, text).startswith(why)
    assert bool(catalogue.mismatch(english, text)) == bool(why)


def test_plural_forms(german: None) -> None:
    assert [i18n.ngettext("{n} step", "{n} steps", n).format(n=n) for n in (0, 1, 2)] == [
        "0 Schritte",
        "1 Schritt",
        "2 Schritte",
    ]
    assert i18n._("no such text") == "no such text"


@pytest.mark.parametrize(
    ("environment", "language"),
    [
        ({"LANG": "de_AT.UTF-8"}, "de"),
        ({"LANG": "C.UTF-8"}, "en"),
        ({"LANGUAGE": "fr:de:en", "LANG": "fr_FR"}, "de"),
        ({"LC_ALL": "en_GB", "LANG": "de_DE"}, "en"),
        ({}, "en"),
    ],
)
def test_the_language_comes_from_the_system(monkeypatch, environment: dict[str, str], language: str) -> None:
    for name in ("LANGUAGE", "LC_ALL", "LC_MESSAGES", "LANG"):
        monkeypatch.delenv(name, raising=False)
    for name, value in environment.items():
        monkeypatch.setenv(name, value)
    i18n.set_language()
    try:
        assert i18n.language() == language
    finally:
        i18n.set_language("en")


def test_no_text_is_translated_before_the_language_is_known() -> None:
    """Module and class constants are evaluated at import time, so they must be marked with `N_`."""
    early = []
    for path, tree in trees().items():
        waiting: list[ast.AST] = [tree]
        while waiting:
            node = waiting.pop()
            if isinstance(node, ast.FunctionDef | ast.Lambda):
                waiting += [*node.args.defaults, *filter(None, node.args.kw_defaults)]
                continue
            if isinstance(node, ast.Call) and getattr(node.func, "id", "") in {*catalogue.MARKERS} - {"N_"}:
                early.append(f"{path}:{node.lineno}")
            waiting += child_nodes(node)
    assert not early


# The packages and modules that contain UI text. Others also contain scripts and the output of programs on the nodes.
UI_PACKAGES = {"cli", "cluster", "console", "core", "session", "ui", "window"}
UI_MODULES = {"page", "view", "dialogs", "cli"}  # at any depth, as a file or a folder
WORD = re.compile("[A-Z][a-z]{2}")
SENTENCE = re.compile(r"[A-Z][a-z]+,? [a-z{]")
DISPLAY_CALLS = {"Badge", "Banner", "Column", "Fact", "Field", "Label", "Tag", "button", "label", "tool"}
DISPLAY_CALLS |= {"setText", "setToolTip", "setWindowTitle", "set_text"}
NOT_TRANSLATED = {
    *("Works by itself", "Not known", "Needs attention", "Act now"),  # machine output that scripts compare
    "All problems resolved",  # a title that earlier releases stored
    "File has locks",  # a GlusterFS message
    "No such image: registry",  # a Docker message
}


def unmarked(node: ast.AST, call: str = "") -> Iterator[ast.Constant]:
    """Yield string literals that look like UI text but are not marked for translation. Docstrings are skipped."""
    if isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant):
        return
    if isinstance(node, ast.Call):
        call = getattr(node.func, "attr", getattr(node.func, "id", ""))
        if call in catalogue.MARKERS:
            return
    for child in child_nodes(node):
        if isinstance(child, ast.Constant):
            pattern = WORD if call in DISPLAY_CALLS else SENTENCE
            if isinstance(child.value, str) and pattern.match(child.value):
                yield child
        elif not isinstance(child, ast.Name):
            yield from unmarked(child, call)


def contains_ui_text(path: Path) -> bool:
    parts = path.relative_to(PACKAGE).with_suffix("").parts
    return parts[0] in UI_PACKAGES or not UI_MODULES.isdisjoint(parts)


def test_every_ui_text_is_marked_for_translation() -> None:
    found = [
        f"{path.relative_to(PACKAGE)}:{text.lineno} {text.value!r}"
        for path, tree in trees().items()
        if contains_ui_text(path)
        for text in unmarked(tree)
        if text.value not in NOT_TRANSLATED
    ]
    assert not found


def test_an_unmarked_text_is_found() -> None:
    source = """
def f():
    "Doc string of it"
    label(_("Marked text"), "strong")
    label("Cancel")
    Banner("warn", "Nobody marked this")
    return {"ok": "Another one"}
"""
    assert [text.value for text in unmarked(ast.parse(source))] == ["Cancel", "Nobody marked this", "Another one"]


def test_argparse_messages_are_translated(german: None, capsys) -> None:
    with pytest.raises(SystemExit):
        build_parser().parse_args(["audit", "list", "--number"])
    said = capsys.readouterr().err
    assert said.startswith("Aufruf: nasclustergui")
    assert "Fehler: Argument -n/--number: genau ein Wert erwartet" in said


def test_os_errors_are_translated(german: None, tmp_path) -> None:
    with pytest.raises(FileNotFoundError) as caught:
        (tmp_path / "none").read_bytes()
    assert os_error_text(caught.value) == "Datei oder Verzeichnis nicht gefunden"
    assert os_error_text(OSError(0, "never heard of")) == "never heard of"
    assert os_error_text(ssl.SSLError(1, "bad certificate")) == "bad certificate"


def test_volume_status_is_translated(german: None, capsys) -> None:
    print_volume_table([volume()])
    assert "Gestartet" in capsys.readouterr().out


def test_updating_the_catalogue_keeps_existing_translations(tmp_path, monkeypatch) -> None:
    monkeypatch.setattr(catalogue, "LOCALES", tmp_path)
    catalogue.po_file("de").parent.mkdir(parents=True)
    catalogue.po_file("de").write_text('msgid "Cancel"\nmsgstr "Abbrechen"\n\nmsgid "gone"\nmsgstr "weg"\n', "utf-8")
    assert catalogue.update("de") > 1000
    messages = catalogue.read("de")
    assert messages["Cancel"].string == "Abbrechen"
    assert messages["{n} step"].string == ("", "")
    assert "gone" not in messages
    assert any(problem.startswith("not translated: '{n} step'") for problem in catalogue.problems("de"))


def test_a_language_can_have_other_plural_rules(tmp_path, monkeypatch) -> None:
    monkeypatch.setattr(catalogue, "LOCALES", tmp_path)
    texts = [text for text in catalogue.source_texts() if text.plurals or text.singular == "Cancel"]
    monkeypatch.setattr(catalogue, "source_texts", lambda: texts)
    monkeypatch.setattr(i18n, "LOCALES", tmp_path)
    monkeypatch.setattr(i18n, "_language", "en")
    monkeypatch.setattr(i18n, "_translations", gettext.NullTranslations())
    catalogue.po_file("pl").parent.mkdir(parents=True)
    polish = ["{n} krok", "{n} kroki", "{n} kroków"]
    entry = 'msgid "{n} step"\nmsgid_plural "{n} steps"\n'
    entry += "".join(f'msgstr[{index}] "{form}"\n' for index, form in enumerate(polish))
    catalogue.po_file("pl").write_text(entry, "utf-8")
    catalogue.update("pl")

    i18n.set_language("pl")
    steps = [i18n.ngettext("{n} step", "{n} steps", n).format(n=n) for n in (1, 2, 5, 22)]
    assert steps == ["1 krok", "2 kroki", "5 kroków", "22 kroki"]
    assert i18n._("Cancel") == "Cancel"
    assert not [problem for problem in catalogue.problems("pl") if "'{n} step'" in problem]


def test_the_empty_text_is_not_translated(german: None) -> None:
    assert i18n._("") == ""
