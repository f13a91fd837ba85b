"""Load the probe modules from standard input and run them, so that nothing is installed on the node."""

import json
import sys

task = json.load(sys.stdin)
for name, source in task["modules"]:
    module = sys.modules[name] = type(sys)(name)
    exec(compile(source, name, "exec"), vars(module))
sys.modules["probe_runner"].main(task)
