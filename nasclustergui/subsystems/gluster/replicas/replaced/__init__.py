"""The copies that repairs have removed or replaced: list them, put them back and acknowledge them."""
