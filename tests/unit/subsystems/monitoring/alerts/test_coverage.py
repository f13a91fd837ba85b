"""Each critical problem of the window notifies while the application is closed, or the manual says why it does not."""

import re
from fnmatch import fnmatchcase

import pytest

from nasclustergui.cluster.verdict import find_problems
from nasclustergui.core.events import Problem, Severity
from nasclustergui.subsystems.monitoring.alerts.builtin.catalog import builtin_records
from nasclustergui.subsystems.monitoring.alerts.matchers import matcher_sets, problem_alerts, unsilenced_rules
from nasclustergui.subsystems.monitoring.columns import rule_condition
from nasclustergui.subsystems.monitoring.model import Silence
from tests.recorded.troubles import troubles
from tests.support.source import PACKAGE


@pytest.fixture(scope="module")
def problems() -> list[Problem]:
    return [problem for _what, state in troubles() for problem in find_problems(state)]


def patterns_in_manual() -> list[str]:
    text = (PACKAGE.parent / "docs/user/monitoring/alerts.md").read_text("utf-8")
    section = text.partition("### Critical problems without a notification")[2].partition("\n#")[0]
    cells = re.findall(r"(?m)^\| (`.*`) \| \w.+ \|$", section)
    return re.findall(r"`([^`]+)`", " ".join(cells))


def test_each_critical_problem_has_a_rule_or_a_reason(problems: list[Problem]) -> None:
    assert all(record.rule.enabled for record in builtin_records().values())
    patterns = patterns_in_manual()
    keys = {problem.key for problem in problems if problem.severity is Severity.CRITICAL}
    without_rule = (key for key in sorted(keys) if not any(problem_alerts(key)))
    assert [key for key in without_rule if not any(fnmatchcase(key, pattern) for pattern in patterns)] == []
    assert [pattern for pattern in patterns if not any(fnmatchcase(key, pattern) for key in keys)] == []


def test_rules_name_only_problems_that_exist(problems: list[Problem]) -> None:
    keys = {problem.key for problem in problems} | {"backup/nightly/missing", "backup/nightly/stuck"}
    listed = (each for record in builtin_records().values() for each in record.problems)
    assert [each.pattern for each in listed if all(each.alert_labels(key) is None for key in keys)] == []


def test_silence_stops_each_rule_of_its_problem_or_says_that_it_does_not(problems: list[Problem]) -> None:
    for key in {problem.key for problem in problems}:
        silence = Silence("1", (key,))
        silenced = {matchers[0].split('"')[1] for matchers in matcher_sets(silence)}
        assert silenced | set(unsilenced_rules(silence)) == {alert.rule for alert in problem_alerts(key)}, key


@pytest.mark.parametrize(
    ("key", "matchers"),
    [
        ("gluster/data/suspect-bricks", ['alertname="brick-suspect"', 'volume="data"']),
        ("gluster/data/differences", ['alertname="replicas-differ"', 'volume="data"']),
        ("gluster/thin-pool/node1:vg/pool", ['alertname="thin-pool-down"', 'node="node1"', 'pool="vg/pool"']),
    ],
)
def test_silence_covers_only_its_own_subject(key: str, matchers: list[str]) -> None:
    assert matchers in matcher_sets(Silence("1", (key,)))


def test_no_condition_is_shown_as_promql() -> None:
    rules = (record.rule for record in builtin_records().values() if record.rule.query)
    assert [rule.name for rule in rules if " ".join(rule.query.split()) in rule_condition(rule)] == []
