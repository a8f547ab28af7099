# Prints the host's clock.
. Basics/milliseconds.sh

milliseconds
