"""The rescue of failover volumes from one surviving node."""
