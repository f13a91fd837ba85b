"""Imports every module of the application, reports failures, and checks that the keyring works."""

import importlib
import pkgutil
import sys

import keyring

import nasclustergui

failures = 0
for module in pkgutil.walk_packages(nasclustergui.__path__, "nasclustergui."):
    if not module.name.endswith("__main__"):
        try:
            importlib.import_module(module.name)
        except ImportError as error:
            failures += 1
            sys.stdout.write(f"{module.name}: {error}\n")
keyring.set_password("nasclustergui", "test", "kept")
failures += keyring.get_password("nasclustergui", "test") != "kept"
keyring.delete_password("nasclustergui", "test")
sys.exit(min(failures, 1))
