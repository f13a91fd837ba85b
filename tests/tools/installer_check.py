"""Check that the libraries of the Windows build are complete.

Run `python -m tests.tools.installer_check [--all]`. It exits with 77 if it cannot run here. --all also builds the
images for macOS, which checks them. tests/windows builds and runs the installers for Windows.
"""

import shutil
import subprocess
import sys

from tests.tools.parts import ROOT
from tests.tools.results import SKIPPED

BUILD = ROOT / "packaging" / "build"
CROSS_BUILD_TOOLS = ("rsvg-convert", "xorrisofs")


def build_command(*arguments: str) -> tuple[str, ...]:
    """Return the command for a cross-build. It waits for any other, because they share files in build/."""
    return ("flock", str(BUILD.parent), str(BUILD), *arguments)


def main(words: list[str]) -> int:
    missing = [tool for tool in CROSS_BUILD_TOOLS if words and not shutil.which(tool)]
    if sys.platform != "linux" or missing:
        print(f"Skipped: this needs Linux with {', '.join(missing) or 'Python'}.")
        return SKIPPED
    builds = [("windows", "--check"), ("macos",)] if words else [("windows", "--check")]
    statuses = [subprocess.run(build_command(*arguments), check=False).returncode for arguments in builds]
    return int(any(statuses))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
