"""The list of nodes that the cluster keeps for all administrators. See docs/design/administrators.md."""
