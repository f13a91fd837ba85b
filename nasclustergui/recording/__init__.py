"""Records a cluster's responses and plays them back. See docs/design/recordings.md."""

RECORDING_SUFFIX = ".nasrec"
DEMO_RECORDING_NAME = "demo:"  # Used in place of a file name for the bundled demo recording.
LOGS_STREAM = (
    "logs"  # The first word of log streams' names, and the key under which the list of a node's logs is stored.
)
GAP_SECONDS = 120.0  # This many seconds without data count as a gap in the recording.
# The parts that an export can omit: command-line name → first word of the streams' names.
OPTIONAL_PARTS = {"metrics": "metrics", "events": "story", "keys": "etcd", "logs": "logs", "changes": "audit"}
