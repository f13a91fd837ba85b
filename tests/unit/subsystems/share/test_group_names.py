"""A group can be entered without "@", unless the name may also be a user's."""

from dataclasses import replace

import pytest

from nasclustergui.subsystems.share.config.validation import with_account_names
from nasclustergui.subsystems.share.model.accounts import LocalGroup, LocalUser
from nasclustergui.subsystems.share.model.share_spec import ShareSpec
from tests.support.shares import OFFICE

NODE = OFFICE.nodes[0]


@pytest.mark.parametrize(
    ("entry", "expected"),
    [("sales", "@sales"), ("Sales", "@sales"), ("@sales", "@sales"), ("bob", "bob"), ("eve", "eve"), ("sudo", "sudo")],
)
def test_bare_name_means_a_regular_group_if_no_user_has_it(entry: str, expected: str) -> None:
    groups = (*NODE.groups, LocalGroup("eve", 3000), LocalGroup("sudo", 27))
    node = replace(NODE, users=(*NODE.users, LocalUser("eve", 3000, 3000)), groups=groups)
    spec = with_account_names(ShareSpec("team", "data", users=(entry,), readers=(entry,)), node)
    assert spec.users == spec.readers == (expected,)
