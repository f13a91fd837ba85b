"""The problem that leads the status of a full share has the remedy for its recycle bins."""

from types import SimpleNamespace

from nasclustergui.cluster.full_shares import with_recycle_bins
from nasclustergui.core.events import Action, Problem, Severity

EMPTY = Action("share.smb.empty-recycle-bins", "Sales", "Empty recycle bins…")


def test_only_the_quota_of_the_full_share_offers_to_empty_its_bins() -> None:
    problems = [
        Problem("gluster/files/quota/sales", Severity.WARN, "/sales has reached its quota"),
        Problem("gluster/files/quota/scans", Severity.WARN, "/scans has reached its quota"),
        Problem("share/smb/Sales/size/full", Severity.WARN, "Full", text="Its bins hold 17 MiB.", action=EMPTY),
    ]
    shares = [SimpleNamespace(name=name, volume="files", directory=name.lower()) for name in ("Sales", "Scans")]
    sales, scans, full = with_recycle_bins(problems, shares)
    assert (sales.title, sales.text, sales.action) == (problems[0].title, full.text, EMPTY)
    assert [scans, full] == problems[1:]
