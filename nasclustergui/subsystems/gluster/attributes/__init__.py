"""The attributes of directories, of which every set of bricks has its own copy."""
