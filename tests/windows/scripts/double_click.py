"""Runs the command that is registered for a file, as a smoke test: double_click.py FILE SCREENSHOT

Wine's ShellExecute would not find the file types of a single user, so this reads the registry as Windows does.
"""

import os
import subprocess
import sys
import winreg
from pathlib import Path


def default_value(key: str) -> str:
    try:
        return winreg.QueryValue(winreg.HKEY_CURRENT_USER, rf"Software\Classes\{key}")
    except FileNotFoundError:
        return winreg.QueryValue(winreg.HKEY_LOCAL_MACHINE, rf"Software\Classes\{key}")


file, screenshot = sys.argv[1:]
command = default_value(rf"{default_value(Path(file).suffix)}\shell\open\command").replace("%1", file)
environment = os.environ | {"NAS_SMOKE_SECONDS": "240"}
subprocess.run(f'{command} --smoke --shot "{screenshot}"', env=environment, check=True)
