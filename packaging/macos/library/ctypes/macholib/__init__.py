"""Replaces the part of the standard library that Debian leaves out and `ctypes.util` imports on macOS."""
