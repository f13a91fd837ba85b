"""A kubeconfig that cannot be used is reported without its content."""

import traceback

import pytest

from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.remote.kubernetes.kubeconfig import load_access

DAMAGED = b"""
current-context: default
contexts: [{name: default, context: {cluster: default, user: default}}]
clusters: [{name: default, cluster: {server: "https://127.0.0.1:6443", certificate-authority-data: c2VjcmV0}}]
users: [{name: default, user: {token: c2VjcmV0}}]
"""


@pytest.mark.parametrize("content", [b"", b"\xff\xfe\0", b"[]", b"client-key-data: c2VjcmV0: [", DAMAGED])
def test_unusable_kubeconfig(content: bytes) -> None:
    with pytest.raises(UnexpectedOutput, match="on node1 is not a kubeconfig") as raised:
        load_access("node1", lambda _path: content)
    assert "c2VjcmV0" not in raised.value.details + "".join(traceback.format_exception(raised.value))
