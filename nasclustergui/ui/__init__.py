"""Reusable Qt widgets, dialogs and theming, independent of the subsystems and the network.

This module must not import Qt. The command line uses the modules without Qt in worker threads, and PySide aborts the
process if another thread imports a module while it is loading.
"""
