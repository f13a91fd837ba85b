"""The table of shares does not show access as wider than it is."""

import pytest

from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.smb.columns import share_columns
from nasclustergui.ui.tables.columns import build_text_rows
from tests.support.shares import OFFICE


@pytest.mark.parametrize(
    ("own", "inherited", "expected"),
    [
        ({"hosts deny": "10.1."}, {}, "all except 10.1."),
        ({"hosts deny": "ALL"}, {}, "none"),
        ({"hosts deny": "0.0.0.0/0", "hosts allow": "10.1."}, {}, "10.1."),
        ({}, {"hosts deny": "10.1."}, "all except 10.1."),
        ({"hosts allow": "10."}, {"hosts allow": "10.1."}, "10. ([global]: 10.1.)"),
    ],
)
def test_networks(own: dict[str, str], inherited: dict[str, str], expected: str) -> None:
    share = SmbShare("scans", own, inherited_parameters=inherited)
    assert expected in list(build_text_rows(share_columns(OFFICE), [share]))[-1]


def test_write_list_overrides_the_readers() -> None:
    share = SmbShare("scans", {"read list": "bob", "write list": "@sales"})
    cells = list(build_text_rows(share_columns(OFFICE), [share]))[-1]
    assert "all users, bob (read-only unless in the write list)" in cells
