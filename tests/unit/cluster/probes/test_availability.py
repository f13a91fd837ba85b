"""Availability counts only the time in which an endpoint was probed, and survives the window."""

from dataclasses import replace
from pathlib import Path

import pytest

from nasclustergui.core.availability import MAX_PERIODS, EndpointHistory, merge_histories, with_results
from nasclustergui.local.availability_store import update_histories
from tests.support.probe_states import fails, probes_state, result, share, smb_probe, works

KEY = "share/smb/team"


def watched(times: range, down: range = range(0)):
    histories = {}
    for at in times:
        found = result(smb_probe(1), fails() if at in down else works(), at=at)
        found = replace(found, failing_since=down.start) if at in down else found
        histories = with_results(histories, probes_state(share("team", found)))
    return histories


def test_an_outage_lasts_from_the_first_failure_to_the_last() -> None:
    history = watched(range(1000, 2001, 10), down=range(1200, 1301))[KEY]
    assert (history.probed, history.outages) == (((1000, 2000),), ((1200, 1300),))
    assert history.availability(since=0) == pytest.approx(0.9)
    assert history.availability(since=1500) == 1
    assert history.availability(since=3000) is None


def test_a_suspended_workstation_observes_nothing() -> None:
    history = watched(range(1000, 4000, 1000), down=range(1000, 4000))[KEY]
    assert history.outages == history.probed == ((1000, 1000), (1985, 2000), (2985, 3000))


def test_two_windows_count_the_same_time_once(tmp_path: Path) -> None:
    update_histories(tmp_path, watched(range(1000, 1601, 10), down=range(1200, 1301)), now=2000)
    update_histories(tmp_path, watched(range(1100, 2001, 10), down=range(1200, 1301)), now=2000)
    history = update_histories(tmp_path, {}, now=2000)[KEY]
    assert (history.probed, history.outages) == (((1000, 2000),), ((1200, 1300),))
    assert update_histories(tmp_path, {}, now=2001 + 30 * 86400) == {}


def test_dropping_old_outages_does_not_improve_the_availability() -> None:
    outages = tuple((10.0 * n, 10.0 * n + 5) for n in range(2 * MAX_PERIODS))
    flapping = {KEY: EndpointHistory("SMB share", "team", ((0.0, 20.0 * MAX_PERIODS),), outages)}
    history = merge_histories({}, flapping, now=20.0 * MAX_PERIODS)[KEY]
    assert (len(history.outages), history.availability(since=0)) == (MAX_PERIODS, 0.5)


@pytest.mark.parametrize(
    "content", ["", "[]", '{"endpoints": 1}', '{"endpoints": {"a": {"kind": "", "name": "", "probed": [[1, 1e999]]}}}']
)
def test_a_damaged_file_is_ignored(tmp_path: Path, content: str) -> None:
    (tmp_path / "availability.json").write_text(content)
    assert update_histories(tmp_path, {}, now=2000) == {}
