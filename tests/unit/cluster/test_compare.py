"""Comparing the cluster at two points in time."""

from unittest.mock import Mock

import pytest

from nasclustergui.cluster import compare
from nasclustergui.core.events import Problem, Severity


@pytest.mark.parametrize(("silence", "label"), [("", "Information"), ("Silenced by anna", "Silenced")])
def test_a_problem_is_never_labelled_healthy(silence: str, label: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(compare, "events_between", lambda _old, _new: ())
    monkeypatch.setattr(compare, "_collect_settings", lambda _state: {})
    without_problem = Mock(problems=())
    with_problem = Mock(problems=(Problem("drained", Severity.INFO, "node2 is drained", silence_reason=silence),))
    (appeared,) = compare.compare_snapshots(without_problem, with_problem)
    (resolved,) = compare.compare_snapshots(with_problem, without_problem)
    assert appeared.after == resolved.before == label
