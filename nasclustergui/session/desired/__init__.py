"""The desired state of the nodes. See docs/design/desired-state.md."""
