"""What several administrators share: their SSH keys and the node list. See docs/design/administrators.md."""
