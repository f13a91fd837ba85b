"""XML parsing accepts only complete documents, and never fetches or expands anything."""

from pathlib import Path

import pytest

from nasclustergui.subsystems.gluster.commands import document
from nasclustergui.subsystems.gluster.commands.document import MalformedDocument, parse_document
from nasclustergui.subsystems.gluster.commands.values import required_text


def test_unicode_text_and_comments_are_handled() -> None:
    root = parse_document(
        '<?xml version="1.0" encoding="UTF-8"?><a><!-- new --><?pi x?><b> Übung&#10;&amp; 文 </b></a>'
    )
    assert [child.tag for child in root.iter()] == ["a", "b"]
    assert required_text(root, "b") == "Übung\n& 文"


@pytest.mark.parametrize("damaged", ["<a><b></a>", "<a/><a/>", "<a>\udce9</a>", "<a>&unknown;</a>", "<a", "<a/>x"])
def test_malformed_xml_is_not_repaired(damaged: str) -> None:
    with pytest.raises(MalformedDocument, match="truncated or malformed"):
        parse_document(damaged)


def test_external_entities_are_rejected(tmp_path: Path) -> None:
    (tmp_path / "other").write_text("secret")
    with pytest.raises(ValueError, match="declares entities"):
        parse_document(f'<!DOCTYPE a [<!ENTITY x SYSTEM "{tmp_path}/other">]><a>&x;</a>')


def test_oversized_document_is_rejected(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(document, "MAX_DOCUMENT_SIZE", 1000)
    with pytest.raises(ValueError, match="larger than"):
        parse_document("<a>" + "é" * 600 + "</a>")
