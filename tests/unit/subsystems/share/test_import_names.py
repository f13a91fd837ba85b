"""The names that imported files get."""

import runpy
from unicodedata import normalize

import pytest

from nasclustergui.core.resources import bundled_path

NAMES = runpy.run_path(str(bundled_path("share_import", "nascluster_import", "names.py")))


def decomposed(name: str) -> bytes:
    return normalize("NFD", name).encode()


@pytest.mark.parametrize("name", ["Müller.txt", "Büro", "ガイド.pdf", "한글.hwp", "Việt"])
def test_decomposed_name_is_composed(name: str) -> None:
    assert NAMES["usable_name"](decomposed(name), "cp1252") == name


@pytest.mark.parametrize("name", ["\ufa19\u7530.txt", "10 \u2126.txt", "\U0002f800"])
def test_characters_are_not_replaced_with_similar_ones(name: str) -> None:
    assert NAMES["usable_name"](name.encode(), "cp1252") == name


def test_decomposed_twin_gets_a_number() -> None:
    names = [decomposed("Käse.txt"), "Käse.txt".encode()]
    assert NAMES["assign_names"](names, {}, "cp1252") == dict(zip(names, ("Käse (2).txt", "Käse.txt"), strict=True))


def test_name_of_an_earlier_pass_stays_decomposed() -> None:
    earlier = {decomposed("Büro"): decomposed("Büro").decode()}
    assert NAMES["assign_names"](earlier, earlier, "cp1252") == earlier


def test_long_name_is_shortened_between_characters() -> None:
    assert NAMES["usable_name"](("я" * 200 + ".docx").encode(), "cp1252") == "я" * 125 + ".docx"


@pytest.mark.parametrize("name", [b"K3PZ8A~Q.PDF", b"B0T4X1~7", b"_QW12E~R.C"])
def test_mangled_name_is_recognised(name: bytes) -> None:
    assert NAMES["looks_mangled"](name)


@pytest.mark.parametrize("name", [b"report~1.txt", b"~WRL0001.TMP", b"BUDGET~1.XLSX", b"README.TXT", b"AB~1"])
def test_ordinary_name_is_not_taken_for_mangled(name: bytes) -> None:
    assert not NAMES["looks_mangled"](name)
