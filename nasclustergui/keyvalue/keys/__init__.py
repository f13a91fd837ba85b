"""Browsing, searching and editing keys and values."""
