# Defines `manifests FOLDER`: a line for each pod that the kubelet reads there, as `manifest FILE POD PROGRAM` between tabs.
#
# For etcd, PROGRAM includes the data directory, so that a separate etcd for events does not count as a copy.
manifests() {
    local folder file
    folder=$1
    set --
    for file in "$folder"/*; do
        if [ -f "$file" ] && [ -r "$file" ]; then set -- "$@" "$file"; fi
    done
    [ $# = 0 ] || awk '
        function finish() {
            if (known && pod != "") printf "manifest\t%s\t%s\t%s\n", file, pod, program
            known = inside = 0; pod = program = ""
        }
        FNR == 1 { finish(); file = FILENAME; sub(/.*\//, "", file) }
        { sub(/\r$/, ""); gsub(/["\047]/, "") }
        /^ *(#|$)/ { next }
        /^[^ ]/ { inside = /^metadata:/; deep = 0 }
        /^kind: *Pod *$/ { known = 1 }
        inside && match($0, /^ +/) {
            if (!deep) deep = RLENGTH
            if (RLENGTH == deep && $1 == "name:") pod = $2
        }
        program == "" && /^ *- *(kube-apiserver|kube-controller-manager|kube-scheduler|etcd) *$/ { program = $NF }
        program == "etcd" && sub(/^ *- *--data-dir=/, "") { program = program " " $0 }
        END { finish() }' "$@"
}
