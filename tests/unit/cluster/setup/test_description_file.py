"""A description gives the same result however it was saved, or an error with its line."""

import re
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from nasclustergui.cluster.setup.description_file import (
    MAX_FILE_BYTES,
    example_description,
    format_description,
    parse_description,
    read_description,
)
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.profile import SshDefaults

TEXT = example_description().replace('# location = "Frankfurt"', 'location = "Köln"')
EXPECTED = parse_description(TEXT, "example")
VARIANTS = {
    "crlf": TEXT.replace("\n", "\r\n").encode(),
    "cr": TEXT.replace("\n", "\r").encode(),
    **{encoding: TEXT.encode(encoding) for encoding in ("utf-8-sig", "utf-16", "cp1252")},
    "upper-case keys": re.sub(r"(?m)^[\[\w]+", lambda key: key[0].upper(), TEXT).encode(),
    "mixed headers": TEXT.replace("\n[[nodes]]", "\n[[Nodes]]", 2).encode(),
    "upper-case values": TEXT.replace("manager", "Manager").replace("false", "FALSE").replace("nas1", "NAS1").encode(),
    "english quotes": re.sub(r'"(.*?)"', r"“\1”", TEXT).encode(),
    "german quotes": re.sub(r'"(.*?)"', r"„\1“", TEXT).encode(),
    "one curly quote": TEXT.replace('"nas2"', '"nas2”').encode(),
    "no-break spaces": TEXT.replace(" ", "\N{NO-BREAK SPACE}").encode(),
    "single disk": TEXT.replace('["/dev/sdb"]', '"/dev/sdb"').encode(),
    "long lists": TEXT.replace('["/dev/sdb"]', '[\n"/dev/sdb", # ]\n]').strip().encode(),
    "no roles": re.sub(r"(?m)^role.*", "", TEXT).encode(),
}


@pytest.mark.parametrize("variant", VARIANTS)
def test_variant_gives_the_same_description(variant: str, tmp_path: Path) -> None:
    (tmp_path / "cluster.toml").write_bytes(VARIANTS[variant])
    assert read_description(tmp_path / "cluster.toml") == EXPECTED


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ('rack = "C"', 'rak = "C"', "Did you mean rack?"),
        ('rack = "C"', "rack = C", "not valid TOML"),
        ('rack = "C"', 'rack = ["C"', "not valid TOML"),
        ('rack = "C"', 'Host = "x"', "already set in line"),
        ('rack = "C"', "swarm = true", "[services]"),
        ('rack = "C"', 'location = "x"', "above the first section"),
        ('rack = "C"', 'password = "hunter2"', "Passwords do not belong"),
        ('rack = "C"', "password = hunter2", "not valid TOML"),
        ('rack = "C"', "port = 70000", "not a valid port"),
        ('rack = "C"', 'fingerprint = "ab:cd"', "not a host key fingerprint"),
        ('"worker"', '"wroker"', "Did you mean worker?"),
        ('"nas4"', '"NAS1"', "listed twice"),
        ('"nas4"', '"nas_4"', "host name"),
        ('"10.0.0.14"', '"10.0.0.11"', "listed twice"),
        ('["/dev/sdb"]', '"/dev/sdb, /dev/sdc"', "neither a device path"),
        ("[storage]", "[nodes]", "Did you mean [[nodes]]?"),
        ("swarm = false", 'swarm = "no"', "true or false"),
        ("swarm = false", 'virtual_ip = "10.0.0.100"', "prefix length"),
        ("swarm = false", 'virtual_ip = "10.0.0.12/24"', "address of nas2"),
        ('"data"', '"my data"', "not a valid volume name"),
    ],
)
def test_error_names_its_line(old: str, new: str, message: str) -> None:
    line = TEXT.partition(old)[0].count("\n") + 1
    with pytest.raises(InvalidInput, match=f"^file, line {line}: ") as caught:
        parse_description(TEXT.replace(old, new, 1).replace("\n", "\r\n"), "file")
    assert message in caught.value.message_with_hint
    assert "hunter2" not in caught.value.message_with_hint


@pytest.mark.parametrize(
    ("text", "message"),
    [
        pytest.param("", "no settings", id="empty"),
        pytest.param('name = "x"', "at least 3 machines", id="no machines"),
        pytest.param(TEXT.replace('"worker"', '"manager"', 1), "not 4", id="even managers"),
        pytest.param("[[nodes]]\n" * 101, "line 101: .* at most 100", id="machines"),
        pytest.param("#" * (MAX_FILE_BYTES + 1), "size limit", id="size"),
        pytest.param("a = " + "[" * 5000, "line 1", id="nesting"),
    ],
)
def test_limits(text: str, message: str, tmp_path: Path) -> None:
    (tmp_path / "cluster.toml").write_bytes(text.encode())
    with pytest.raises(InvalidInput, match=message):
        read_description(tmp_path / "cluster.toml")


@settings(derandomize=True, max_examples=60, deadline=None)
@given(st.text("a#[]=\\\"'“”„’ü ", max_size=12).map(str.strip))
def test_written_description_reads_back(location: str) -> None:
    description = replace(EXPECTED, location=location, ssh=SshDefaults(port=2222, config="", agent=False))
    assert parse_description(format_description(description), "file") == description


@settings(derandomize=True, max_examples=150, deadline=None)
@given(st.integers(0, len(TEXT)), st.text("a1.#[]{}=\\\"'“\n\0", max_size=6))
def test_damaged_file_is_read_or_rejected(position: int, damage: str) -> None:
    with suppress(InvalidInput):
        assert len(parse_description(TEXT[:position] + damage + TEXT[position:], "file").managers) == 3
