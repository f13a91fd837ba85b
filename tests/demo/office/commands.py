"""The programs that the recorder starts in the lab's network: the application's command line, and visits."""

import subprocess
import sys
from pathlib import Path

from nasclustergui.local.authority import PASSPHRASE_VARIABLE

VISIT_ENVIRONMENT = {"LANGUAGE": "en", "QT_QPA_PLATFORM": "offscreen", PASSPHRASE_VARIABLE: "only for the demo"}


def visit_command(profile: Path, output: Path, *options: str) -> list[str]:
    return [sys.executable, "-m", "tests.demo.office.visit", str(profile), str(output), *options]


def change_command(profile: Path, *words: str) -> list[str]:
    return [sys.executable, "-m", "nasclustergui", "--cluster", str(profile), *words, "--yes"]


def change(profile: Path, *words: str) -> None:
    subprocess.run(change_command(profile, *words), check=True)
