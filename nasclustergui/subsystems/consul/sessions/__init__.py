"""Destroy sessions."""
