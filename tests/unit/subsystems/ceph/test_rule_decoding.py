"""Lifecycle rules, encoded here as in Ceph's src/rgw/rgw_lc.h, with settings that the editor does not have."""

import pytest

from tests.unit.subsystems.ceph.test_zones import encode_text, load_script

EMPTY = encode_text(b"")


def record(version: int, *fields: bytes) -> bytes:
    return bytes((version, 1)) + encode_text(b"".join(fields))


@pytest.mark.parametrize("setting", ["", "newer_noncurrent", "tags", "size", "transitions", "future"])
def test_every_unread_setting_is_reported(setting: str) -> None:
    def field(name: str) -> bytes:
        return encode_text(b"5") if name == setting else EMPTY

    data = record(
        6,
        *map(encode_text, (b"old", b"", b"Enabled")),
        record(4, EMPTY, EMPTY, EMPTY),
        record(4, encode_text(b"30"), EMPTY, field("newer_noncurrent")),
        record(4, encode_text(b"7"), EMPTY, EMPTY),
        b"\0",
        record(4, EMPTY, record(1, field("tags")), EMPTY, field("size"), EMPTY),
        field("transitions"),
        EMPTY,
        field("future"),
    )
    script = load_script("list_object_store.py")
    rule = script["decode_rule"](script["Decoder"](data).record())
    assert (rule["noncurrent_days"], rule["multipart_days"], rule["more"]) == ("30", "7", bool(setting))
