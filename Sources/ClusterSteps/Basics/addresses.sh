# Defines `addresses_of NAME`, which prints the name itself if it has none, `resolved NAME` for the first of them, and `has_address ADDRESS`.
addresses_of() { timeout 3 getent ahosts "$1" 2>/dev/null | awk '{ print $1 }' | grep . || echo "$1"; }
resolved() { addresses_of "$1" | head -n 1; }
has_address() { ip -o addr show to "$1" 2>/dev/null | grep -q .; }
