"""Tests of displaying names: letters of any language are kept, and control or invisible characters are escaped."""

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import summarize_names
from nasclustergui.core.text import elide_scripts, printable
from nasclustergui.keyvalue.locks.validation import validate_name
from nasclustergui.remote.etcd.endpoint import parse_endpoint
from nasclustergui.subsystems.etcd.members.plans import find_member
from nasclustergui.subsystems.etcd.model import EtcdState
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.gluster.peers.cli import require_peer


@pytest.mark.parametrize(
    ("text", "shown"),
    [
        ("büro-süd 日本", "büro-süd 日本"),
        ("büro\n\x1b[2J", r"büro\n\x1b[2J"),
        ("b\udcfcro", r"b\xfcro"),
        ("a\u202egpj.exe", r"a\u202egpj.exe"),
        ("\ud800", r"\ud800"),
    ],
)
def test_only_unprintable_characters_are_escaped(text: str, shown: str) -> None:
    assert printable(text) == shown
    printable(text).encode()


def test_errors_quote_names_as_typed() -> None:
    with pytest.raises(InvalidInput, match="Peer “büro” does not exist"):
        require_peer(GlusterState(), "büro")
    with pytest.raises(InvalidInput, match="etcd has no member “büro”"):
        find_member(EtcdState(), "büro")
    with pytest.raises(InvalidInput, match="“/büro/” is not a valid name"):
        validate_name("/büro/")
    with pytest.raises(InvalidInput, match=r"“http://büro\\t:1” is not"):
        parse_endpoint("http://büro\t:1")


def test_long_name_lists_are_summarized() -> None:
    assert summarize_names(["a", "b", "a"]) == "a, b"
    assert summarize_names("abcdef") == "a, b, c, d and 2 more"


def test_script_of_isolated_python_is_elided() -> None:
    assert elide_scripts("python3 -Ic 'import os\nprint()' /srv") == "python3 -Ic … /srv"
