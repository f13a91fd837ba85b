"""The agent of failover volumes. See docs/design/failover-volumes.md."""
