"""Describe why one of Samba's or CTDB's tools failed."""

from nasclustergui.core.command import Result


def failure_text(*results: Result) -> str:
    """Return the last line of the first failed tool, or "" if all succeeded."""
    for result in results:
        if result.status:
            return (result.stderr or result.stdout).strip().rpartition("\n")[2].strip() or f"exit {result.status}"
    return ""
