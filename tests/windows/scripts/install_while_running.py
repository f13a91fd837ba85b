"""Load the application's libraries, run the given setup program meanwhile, and print its exit status."""

import subprocess
import sys

import PySide6.QtCore  # noqa: F401

print(subprocess.run((sys.argv[1], "/S"), check=False).returncode)
