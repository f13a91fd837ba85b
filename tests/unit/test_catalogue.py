"""Every text has its German, whole and with the same places in it."""

from __future__ import annotations

import ast
import json
import re
import ssl
from collections.abc import Iterator

import pytest

from nasclustergui.cli.arguments import build_parser
from nasclustergui.core import i18n
from nasclustergui.core.system_words import system_said
from nasclustergui.subsystems.gluster.status_text import show_volumes
from tests import catalogue
from tests.recorded.pools import volume
from tests.source import PACKAGE, trees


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
        ("{n} of {all}", "{n} von {alle}", "other places than"),
        ("Delete…", "Löschen", "ends otherwise"),
        ("one\ntwo", "eins zwei", "other spaces"),
        ("Use `gluster`", "Mit gluster", "other marks"),
        ("missing %s", "es fehlt etwas", "other marks"),
        ("x", "", "not translated"),
    ],
)
def test_what_cannot_be_a_translation(english: str, text: str, why: str) -> None:
    assert catalogue.wrong(english, text).startswith(why)
    assert bool(catalogue.wrong(english, text)) == bool(why)


def test_numbers_have_their_forms(german: None) -> None:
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
    """A constant of a module or a class is made at import: it is marked with `N_`."""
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
            waiting += ast.iter_child_nodes(node)
    assert not early


# Where texts for people are written; elsewhere stand also scripts, and what programs on the nodes say.
PEOPLE = (
    "cli cluster console core session ui window nodes/dialogs "
    + "subsystems/*/page subsystems/*/dialogs subsystems/*/cli"
).split()
WORD = re.compile("[A-Z][a-z]{2}")
SENTENCE = re.compile(r"[A-Z][a-z]+,? [a-z{]")
SHOWN = {"Badge", "Banner", "Column", "Fact", "Field", "Label", "Tag", "button", "label", "tool"}
SHOWN |= {"setText", "setToolTip", "setWindowTitle", "set_text"}
NOT_TRANSLATED = {
    *("Works by itself", "Not known", "Needs attention", "Act now"),  # scripts compare them
    "File has locks",  # gluster says it
    "No such image: registry",  # Docker says it
}


def unmarked(node: ast.AST, call: str = "") -> Iterator[ast.Constant]:
    """Literals that look like texts for people, and aren't given to `_` or its like. Doc strings are none."""
    if isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant):
        return
    if isinstance(node, ast.Call):
        call = getattr(node.func, "attr", getattr(node.func, "id", ""))
        if call in catalogue.MARKERS:
            return
    pattern = WORD if call in SHOWN else SENTENCE
    if isinstance(node, ast.Constant) and isinstance(node.value, str) and pattern.match(node.value):
        yield node
    for child in ast.iter_child_nodes(node):
        yield from unmarked(child, call)


def test_every_text_for_people_is_marked() -> None:
    found = [
        f"{path.relative_to(PACKAGE)}:{text.lineno} {text.value!r}"
        for place in PEOPLE
        for folder in PACKAGE.glob(place)
        for path in folder.rglob("*.py")
        for text in unmarked(trees()[path])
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


def test_argparse_speaks_german(german: None, capsys) -> None:
    with pytest.raises(SystemExit):
        build_parser().parse_args(["audit", "show", "--number"])
    said = capsys.readouterr().err
    assert said.startswith("Aufruf: nasclustergui")
    assert "Fehler: Argument -n/--number: genau ein Wert erwartet" in said


def test_what_the_system_refuses_is_told_in_german(german: None, tmp_path) -> None:
    with pytest.raises(FileNotFoundError) as caught:
        (tmp_path / "none").read_bytes()
    assert system_said(caught.value) == "Datei oder Verzeichnis nicht gefunden"
    assert system_said(OSError(0, "never heard of")) == "never heard of"
    assert system_said(ssl.SSLError(1, "bad certificate")) == "bad certificate"


def test_a_volumes_state_is_told_in_german(german: None, capsys) -> None:
    show_volumes([volume()])
    assert "Gestartet" in capsys.readouterr().out


def test_renewing_keeps_what_is_there(tmp_path, monkeypatch) -> None:
    monkeypatch.setattr(catalogue, "LOCALES", tmp_path)
    (tmp_path / "de").mkdir()
    (tmp_path / "de" / "old.json").write_text(json.dumps({"Cancel": "Abbrechen", "gone": "weg"}), "utf-8")
    assert catalogue.renew("de") > 1000
    texts = catalogue.read("de")
    assert "old" not in texts
    assert texts["app"]["Cancel"] == "Abbrechen"
    assert texts["app"]["{n} step"] == ["", ""]
    assert not any("gone" in file for file in texts.values())
