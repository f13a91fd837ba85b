"""What Git knows about the checkout under test."""

import hashlib
import subprocess
from dataclasses import dataclass
from pathlib import Path


class GitError(Exception):
    """Git is missing, or has refused a request."""


@dataclass(frozen=True)
class Checkout:
    root: Path

    def revision(self) -> str:
        """Return the commit, followed by "+" and a digest if there are uncommitted changes. Without Git, return ""."""
        try:
            commit = self.resolve("HEAD")
            changed = self.changed_files(commit)
        except GitError:
            return ""
        digest = hashlib.sha256()
        for name in changed:
            path = self.root / name
            digest.update(repr((name, path.read_bytes() if path.is_file() else None)).encode())
        return f"{commit}+{digest.hexdigest()[:12]}" if changed else commit

    def resolve(self, name: str) -> str:
        try:
            return self._git("rev-parse", "--verify", "--end-of-options", f"{name}^{{commit}}").strip()
        except GitError as error:
            raise GitError(f"cannot find the commit “{name}”: {error}") from None

    def last_pushed_commit(self) -> str:
        """Return where the branch left its upstream, or the current commit if it has none."""
        try:
            return self._git("merge-base", "HEAD", "@{upstream}").strip()
        except GitError:
            return self.resolve("HEAD")

    def commit_time(self) -> int:
        """Return the Unix time of the current commit."""
        return int(self._git("log", "-1", "--format=%ct"))

    def last_commit_before(self, unix_time: int) -> str:
        """Return the newest commit that is not later than that time, or else the oldest one that the clone has."""
        newest = self._git("rev-list", "-1", "--first-parent", f"--min-age={unix_time}", "HEAD").strip()
        return newest or self._git("rev-list", "--first-parent", "--max-parents=0", "HEAD").strip()

    def commits_since(self, name: str) -> set[str]:
        """Return a commit and those that lead from it to the current one."""
        commit = self.resolve(name)
        return {commit, *self._git("rev-list", "--ancestry-path", f"{commit}..HEAD").split()}

    def changed_files(self, commit: str) -> list[str]:
        """Return the files that differ from a commit, including new ones and both names of a moved one."""
        tracked = self._git("diff", "--name-only", "--no-renames", "-z", commit, "--")
        untracked = self._git("ls-files", "--others", "--exclude-standard", "-z")
        return sorted(filter(None, (tracked + untracked).split("\0")))

    def _git(self, *words: str) -> str:
        try:
            result = subprocess.run(("git", *words), cwd=self.root, capture_output=True, check=False)
        except FileNotFoundError:
            raise GitError("git is not installed") from None
        if result.returncode:
            raise GitError(result.stderr.decode(errors="replace").strip())
        return result.stdout.decode(errors="surrogateescape")
