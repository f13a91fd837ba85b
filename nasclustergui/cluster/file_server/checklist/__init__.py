"""The Overview's checklist, which leads from a new file server to a proven restore."""
