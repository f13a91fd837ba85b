"""Which test parts are owed, given the stored results and the state of the checkout."""

import subprocess
from pathlib import Path

import pytest

from tests.tools.checkout import Checkout, GitError
from tests.tools.history import History, Outcome
from tests.tools.parts import Part
from tests.tools.results import PartResult

PASSED = PartResult(passed=1)
FAILED = PartResult(passed=1, failed=1)
PART = Part("lab/x", (), has_long_tests=True)


def test_failed_parts_come_first_and_then_the_stalest(tmp_path: Path) -> None:
    wanted = {name: Part(name, ()) for name in ("current", "recent", "old", "skipped", "new", "failed")}
    for name, revision, result in (
        ("old", "a", PASSED),
        ("recent", "b+edits", PASSED),
        ("current", "c", PASSED),
        ("skipped", "c", PartResult(skipped=3)),
        ("failed", "c", FAILED),
    ):
        History(tmp_path, revision).record(wanted[name], result, seconds=7)
    history = History(tmp_path, "c")
    owed = history.owed(list(wanted.values()))
    assert [part.name for part in owed] == ["failed", "new", "skipped", "old", "recent"]
    assert history.owed(owed, accepted_commits={"b", "c"}) == owed[:-1]
    assert history.expected_seconds(wanted["old"]) == 7


def test_short_form_counts_for_the_whole_part_only_if_it_fails(tmp_path: Path) -> None:
    history = History(tmp_path)
    history.record(PART.short_form(), PASSED, seconds=1)
    assert history.owed([PART, PART.short_form()]) == [PART]
    history.record(PART, PASSED, seconds=1)
    history.record(PART.short_form(), FAILED, seconds=1)
    assert history.last_run(PART).outcome is Outcome.FAILED


@pytest.mark.parametrize("content", [b"", b"\0\xff", b"[]", b'{"outcome": "passed"}'])
def test_part_with_a_damaged_record_is_owed(tmp_path: Path, content: bytes) -> None:
    history = History(tmp_path)
    history.record(PART, PASSED, seconds=1)
    (record,) = tmp_path.iterdir()
    record.write_bytes(content)
    assert history.owed([PART]) == [PART]


def test_parts_that_have_not_run_here_are_expected_to_be_as_slow_as_the_others(tmp_path: Path) -> None:
    history = History(tmp_path)
    measured = Part("lab/setup", ())
    history.record(measured, PASSED, seconds=10 * history.typical_seconds(measured))
    assert history.expected_seconds(PART) > 2 * history.typical_seconds(PART)


def commit_all(checkout: Checkout) -> str:
    identity = ("-c", "user.name=test", "-c", "user.email=test@example.org")
    for words in ("init", "-q"), ("add", "."), ("commit", "-qm", "Change"):
        subprocess.run(("git", *identity, *words), cwd=checkout.root, check=True)
    return checkout.revision()


def test_moved_new_and_edited_files_are_changes(tmp_path: Path) -> None:
    checkout = Checkout(tmp_path)
    assert checkout.revision() == ""
    (tmp_path / "before").write_text("text")
    first = commit_all(checkout)
    (tmp_path / "before").rename(tmp_path / "after")
    second = commit_all(checkout)
    revisions = {first, second}
    for text in "one", "two":
        (tmp_path / "neue Größe").write_text(text)
        revisions.add(checkout.revision())
    assert len(revisions) == 4
    assert checkout.changed_files(first) == ["after", "before", "neue Größe"]
    assert checkout.last_pushed_commit() == second
    assert checkout.commits_since("HEAD~1") == {first, second}
    assert checkout.commits_since("HEAD") == {second}
    assert checkout.last_commit_before(checkout.commit_time()) == second
    assert checkout.last_commit_before(checkout.commit_time() - 3600) == first
    with pytest.raises(GitError, match="cannot find the commit “typo”"):
        checkout.resolve("typo")
