"""Checks before a release: installation with pipx, the workflow, signing and the bill of materials."""

import sys

from tests.tools.parts import ROOT

sys.path.append(str(ROOT / "packaging"))
