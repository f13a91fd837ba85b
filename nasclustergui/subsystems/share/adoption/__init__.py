"""Bring shares and exports that were configured by hand under the management of the application."""
