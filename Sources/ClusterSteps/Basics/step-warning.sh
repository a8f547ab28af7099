# Reports problems that do not stop the script. The run's result shows them; see StepWarning.swift.
#
#   warn TEXT
#   repeat_warnings FILE    for those that went into a log
warn() { printf 'step warning: %s\n' "$1" >&2; }
repeat_warnings() { grep '^step warning: ' "$1" >&2; }
