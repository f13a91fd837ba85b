"""What shares ask of their volume, and how each kind of volume provides it."""
