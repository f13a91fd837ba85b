"""The dialogs of the Load balancer page. Each one produces a plan."""
