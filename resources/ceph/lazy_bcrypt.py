"""Installed by nasclustergui as bcrypt.py among the modules of Ceph's manager: load the real bcrypt at its first use.

Each module of the manager runs in a subinterpreter and imports bcrypt, which refuses those since it is built with PyO3.
Only the dashboard and cephadm use it. No other program sees this file, and it is harmless once Ceph is fixed.
"""

import os
import sys
from importlib.machinery import PathFinder
from importlib.util import module_from_spec


def __getattr__(name: str) -> object:
    if name.startswith("__"):  # The import system asks for these.
        raise AttributeError(name)
    if sys.modules[__name__].__file__ == __file__:
        _load_real_module()
    return getattr(sys.modules[__name__], name)


def _load_real_module() -> None:
    own_folder = os.path.dirname(os.path.realpath(__file__))
    spec = PathFinder.find_spec(__name__, [folder for folder in sys.path if os.path.realpath(folder) != own_folder])
    if spec is None or spec.loader is None:
        raise ModuleNotFoundError(f"No module named {__name__!r}", name=__name__)
    placeholder = sys.modules[__name__]
    module = sys.modules[__name__] = module_from_spec(spec)
    try:
        spec.loader.exec_module(module)
    except BaseException:
        sys.modules[__name__] = placeholder
        raise
