"""Importing this module keeps PySide from reading the source of every module that is imported later.

PySide looks for `from __feature__ import snake_case`, which this project never uses, and Python caches that source.
This costs 20 ms and 5 MB before the first paint and more later, and there is no official way to disable it.
"""

import PySide6.QtCore  # noqa: F401  # Makes `shibokensupport` importable
import shibokensupport.feature as _feature  # type: ignore[import-not-found]

if hasattr(_feature, "_mod_uses_pyside"):
    _feature._mod_uses_pyside = lambda _module: False
