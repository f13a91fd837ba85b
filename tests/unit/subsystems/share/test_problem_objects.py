"""Which shares a problem affects."""

from nasclustergui.subsystems.share.model.nodes import ShareDirectory
from nasclustergui.subsystems.share.subsystem import SHARE
from tests.support.shares import NODES, OFFICE, share, with_nodes


def test_a_missing_directory_does_not_affect_the_other_shares_of_its_volume() -> None:
    missing = ShareDirectory(share("team").path, error="No such file or directory")
    state = with_nodes(OFFICE, *NODES, directories=(missing,))
    (outage,) = (problem for problem in SHARE.problems(state, ()) if problem.key.endswith("/unavailable"))
    assert list(SHARE.problem_objects(state, outage)) == ["share/smb/team"]
