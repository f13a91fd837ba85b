"""Addresses in the forms in which people paste them."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from nasclustergui.cluster.discovery.address import parse_address
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.profile_validation import is_host


@pytest.mark.parametrize(
    ("text", "user", "host", "port"),
    [
        ("nas1", "", "nas1", 0),
        ("\u200b admin @ nas1.example.org : 2222\u00a0\n", "admin", "nas1.example.org", 2222),
        ("SSH://admin@10.0.0.1:2222/", "admin", "10.0.0.1", 2222),
        ("sftp://nas1/srv/data", "", "nas1", 0),
        ("2001:db8::1", "", "2001:db8::1", 0),
        ("root@fe80::1%eth0", "root", "fe80::1%eth0", 0),
        ("[2001:db8::1]", "", "2001:db8::1", 0),
        ("ssh://root@[2001:db8::1]:2222", "root", "2001:db8::1", 2222),
        ("anna@example.org@nas1", "anna@example.org", "nas1", 0),
        ("$ ssh -A admin@nas1 -p 2222", "admin", "nas1", 2222),
        (r"ssh -l EXAMPLE\anna nas1", r"EXAMPLE\anna", "nas1", 0),
    ],
)
def test_address_is_understood(text: str, user: str, host: str, port: int) -> None:
    node = parse_address(text)
    assert (node.user, node.host, node.port) == (user, host, port)


def test_ssh_command_gives_key_and_jump_host() -> None:
    node = parse_address("ssh -i '~/my keys/nas' -J admin@gate:2222 nas1")
    assert (node.identity_files, node.jump) == (("~/my keys/nas",), "admin@gate:2222")


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("", "not a valid host"),
        ("nas1 nas2", "not a valid host"),
        ("-oProxyCommand=x", "not a valid host"),
        ("nas1:0", "Use a port"),
        ("nas1:70000", "Use a port"),
        ("nas1:ssh", "Use a port"),
        ("https://admin:hunter2@nas1", "not an SSH address"),
        ("ssh://admin:hunter2@nas1", "must not contain a password"),
        ("ssh://admin:hunter2/x@nas1", "must not contain a password"),
        ("ssh -o StrictHostKeyChecking=no nas1", "options -i, -J, -l and -p"),
        ("ssh nas1 reboot", "one host"),
        ("ssh 'nas1", "one host"),
    ],
)
def test_address_is_refused(text: str, message: str) -> None:
    with pytest.raises(InvalidInput, match=message) as raised:
        parse_address(text)
    assert "hunter2" not in raised.value.message_with_hint


@pytest.mark.extended
@given(st.text() | st.text("sh -p:@/[]1a'"))
def test_any_text_gives_a_valid_host_or_an_error(text: str) -> None:
    try:
        node = parse_address(text)
    except InvalidInput:
        return
    assert is_host(node.host)
