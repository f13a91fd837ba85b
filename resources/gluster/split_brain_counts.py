"""Print a volume's number of entries in split-brain for each brick, and the age of that reading, as JSON.

Usage: split_brain_counts.py VOLUME
"""

import json
import sys

from nascluster_node.gate import exit_on_termination, has_asker_left
from nascluster_node.heal_info import count_split_brains

exit_on_termination()
json.dump(count_split_brains(sys.argv[1], has_asker_left)._asdict(), sys.stdout)
