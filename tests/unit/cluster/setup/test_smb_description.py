"""Clustered SMB in a cluster description."""

import pytest

from nasclustergui.cluster.setup.description_file import example_description, format_description, parse_description
from nasclustergui.core.errors import InvalidInput

WITH_SMB = example_description().replace("# smb_addresses", "smb_addresses")


def test_addresses_are_saved_and_read_again() -> None:
    saved = format_description(parse_description(WITH_SMB, "example"))
    assert parse_description(saved, "saved").services.smb_addresses == ("10.0.0.201",)


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ('volume = "data"', "", "requires the setup to create a first volume"),
        ("10.0.0.201", "nas", "not an IPv4 address"),
        ('# virtual_ip = "10.0.0.100', 'virtual_ip = "10.0.0.201', "listed twice"),
    ],
)
def test_unusable_addresses_are_refused(old: str, new: str, message: str) -> None:
    with pytest.raises(InvalidInput, match=message):
        parse_description(WITH_SMB.replace(old, new), "example")
