"""The scrubbing of a failover volume. It runs beside the agent, and works only while its node is the holder."""
