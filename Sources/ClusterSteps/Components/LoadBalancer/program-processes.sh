# Tells the host's own load balancer from a pod that runs the same program, such as an ingress controller.
#
# `find_processes_of PROGRAM` sets `own_processes` and `contained_processes` to lists of folders in /proc.
# Sets: contained_processes own_processes
find_processes_of() {
    local process program
    own_processes=
    contained_processes=
    for process in /proc/[0-9]*; do
        { read -r program <"$process/comm"; } 2>/dev/null && [ "$program" = "$1" ] || continue
        if has_other_pids "$process"; then
            contained_processes="$contained_processes $process"
        # One that has just ended has no namespace either.
        elif [ -d "$process" ]; then
            own_processes="$own_processes $process"
        fi
    done
}
has_other_pids() {
    local place
    [ ! "$1/ns/pid" -ef /proc/self/ns/pid ] || return 1
    [ ! -e "$1/ns/pid" ] || return 0
    place=$(readlink "$1/ns/pid") && [ "$place" != "$(readlink /proc/self/ns/pid)" ]
}
