# Prints the milliseconds since 1970. Ubuntu 26.04's `date` (uutils 0.8) ignores the width in `%3N`, so the shell cuts the digits off.
# Reads: date
milliseconds() { echo $(($(date +%s%N) / 1000000)); }
