"""What a node needs to hold failover volumes. The setup, CTDB and the plans for these volumes build on it."""
