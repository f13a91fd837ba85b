"""Load balancers whose servers follow a registered service. A follower on each HAProxy node does the work."""
