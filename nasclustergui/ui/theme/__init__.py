"""Colours, fonts, icons and the Qt style."""
