"""A desktop application and command line for administering NAS clusters over SSH."""

__version__ = "1.2.0"
