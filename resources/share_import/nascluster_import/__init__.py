"""Import files into a share. See docs/design/share-import.md."""
