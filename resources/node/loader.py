"""Load the modules that follow in the same script, so that nothing has to be installed on the node."""

import sys


def load_module(name: str, source: str) -> None:
    module = sys.modules.setdefault(name, type(sys)(name))
    exec(compile(source, name, "exec"), vars(module))
