"""The scrubbing of failover volumes."""
