# Defines `reset_connections VIP PORT`, and sets `kept_label` to the label of the copy of the VIP that a drain keeps on `lo` for a moment.
# Sets: kept_label
kept_label=lo:rollbook
# An idle client, such as kube-proxy, would notice the move only after 30 s, and miss all changes until then. Not every kernel can do this.
reset_connections() { ss -K -t state established "src [$1] and ( sport = :$2 or dport = :$2 )" >/dev/null 2>&1 || :; }
