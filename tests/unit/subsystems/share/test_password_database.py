"""A password database that fails is an outage. One that is slow to list is not."""

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.events import Severity
from nasclustergui.subsystems.share.availability import displayed_node_status, serving_nodes
from nasclustergui.subsystems.share.ctdb.health import _node_problems
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.parse.config import NodeConfig, _with_accounts
from tests.support.shares import OFFICE, STANDALONE, with_nodes


@pytest.mark.parametrize("healthy", [OFFICE, STANDALONE])
@pytest.mark.parametrize(
    ("listing", "severity"),
    [
        (Result(1, "", "Can't initialize passdb backend."), Severity.CRITICAL),
        (Result(-1, "", "failed to bind to server ldap://directory\ntimed out"), Severity.CRITICAL),
        (Result(-1, "", "timed out"), Severity.WARN),
    ],
)
def test_severity(healthy: ShareState, listing: Result, severity: Severity) -> None:
    config = _with_accounts(NodeConfig(), listing, details={})
    state = with_nodes(
        healthy, "node1", accounts_error=config.accounts_error, has_passdb_failed=config.has_passdb_failed
    )
    assert [problem.severity for problem in _node_problems(state, state.nodes[0])] == [severity]
    assert ("node1" in serving_nodes(state, state.shares[0])) is (severity is Severity.WARN)
    assert (displayed_node_status(state, "node1")[1] == "Logins fail") is (severity is Severity.CRITICAL)
