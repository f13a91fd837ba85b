"""The dialog “Import files”."""
