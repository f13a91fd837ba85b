"""Checks of every page and tab, which share one walk through the window."""
