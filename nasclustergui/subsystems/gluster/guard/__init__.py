"""The brick guard: a service on the nodes that keeps thin pools from filling and marks suspect bricks."""
