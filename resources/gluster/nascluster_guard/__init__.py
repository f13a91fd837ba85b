"""The brick guard keeps thin pools from filling, and marks bricks that may have lost writes."""
