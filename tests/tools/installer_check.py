"""Check that the libraries of the Windows build are complete.

Run `python -m tests.tools.installer_check [--all]`. It exits with 77 if it cannot run here. --all builds the installers
for Windows and macOS instead, which checks them too.
"""

from __future__ import annotations

import shutil
import subprocess
import sys

from tests.tools.runner import ROOT, SKIPPED

BUILD = ROOT / "packaging" / "build"
CROSS_BUILD_TOOLS = ("makensis", "wixl", "msibuild", "x86_64-w64-mingw32-gcc", "rsvg-convert", "xorrisofs")


def main(words: list[str]) -> int:
    missing = [tool for tool in CROSS_BUILD_TOOLS if words and not shutil.which(tool)]
    if sys.platform != "linux" or missing:
        print(f"Skipped: this needs Linux with {', '.join(missing) or 'Python'}.")
        return SKIPPED
    builds = [("windows", "--fast"), ("macos",)] if words else [("windows", "--check")]
    statuses = [subprocess.run((BUILD, *arguments), check=False).returncode for arguments in builds]
    return int(any(statuses))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
