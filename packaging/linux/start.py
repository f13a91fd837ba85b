"""The entry point of the frozen application.

Restores LD_LIBRARY_PATH, so that child processes such as ssh do not load the bundled libraries, and names the
system's time zones, which the bundled Python expects elsewhere.
"""

import os
import sys
import zoneinfo

from nasclustergui.__main__ import main

original_path = os.environ.pop("LD_LIBRARY_PATH_ORIG", None)
os.environ.pop("LD_LIBRARY_PATH", None)
if original_path is not None:
    os.environ["LD_LIBRARY_PATH"] = original_path
if "PYTHONTZPATH" not in os.environ:
    zoneinfo.reset_tzpath(["/usr/share/zoneinfo"])
sys.exit(main())
