"""Pure building blocks, without Qt or I/O."""

from nasclustergui.core import lazy_dataclasses

lazy_dataclasses.install()
