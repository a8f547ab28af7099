# Read-only: finds the files that the kubelet reads at its next start.
#
#   kubelet_node_name      the name under which it registers, unless a cloud provider chooses another
#   kubelet_sources        the files of its unit and of its environment, in the order in which their flags count
#   kubelet_lines FILE     the lines of such a file that can give it a flag
#   kubelet_flag NAME      the value of a flag
#   kubelet_files          its configuration, then the drop-ins below `--config-dir`, of which a later one wins
#   kubelet_setting KEY    the value of a top-level key in them, without quotes
#   kubelet_static_pods    the folder of its static pods
# shellcheck disable=SC2086 # lists are split into words on purpose
. Access/Kubernetes/kubelet-unit.sh

find_kubelet_sources() (
    units=$(kubelet_property FragmentPath; kubelet_property DropInPaths)
    environment=$(kubelet_property EnvironmentFiles | sed 's/ (ignore_errors=[a-z]*)$//')
    # Where systemd does not answer, the usual places count.
    if [ ! -f "${units%%[[:space:]]*}" ]; then
        units=$(printf '%s\n' /usr/lib/systemd/system/kubelet.service /usr/lib/systemd/system/kubelet.service.d/*.conf \
            /etc/systemd/system/kubelet.service /etc/systemd/system/kubelet.service.d/*.conf)
        environment=$(printf '%s\n' "$environment"
            sed -n 's/^EnvironmentFile=-\{0,1\}//p' $units 2>/dev/null
            printf '%s\n' /var/lib/kubelet/kubeadm-flags.env /etc/default/kubelet /etc/sysconfig/kubelet)
    fi
    printf '%s\n' $units "$environment" | awk '!seen[$0]++' | while IFS= read -r file; do
        [ ! -f "$file" ] || printf '%s\n' "$file"
    done
)
sources_of_kubelet=$(find_kubelet_sources)
kubelet_sources() { printf '%s\n' "$sources_of_kubelet" | grep .; }

# In a unit, ExecStartPre and similar lines have the flags of other commands.
kubelet_lines() {
    case $1 in
    *.service | *.service.d/*) awk '/^[ \t]*[#;]/ { next } isGoingOn || /^[ \t]*(ExecStart|Environment)[ \t]*=/ { print; isGoingOn = /\\$/ }' "$1" ;;
    *) grep -v '^[[:space:]]*[#;]' "$1" ;;
    esac
}
all_kubelet_lines() { kubelet_sources | while IFS= read -r file; do kubelet_lines "$file"; done; }

# The kubelet treats an underscore in a flag as a dash.
last_flag() {
    grep -oE -- "--$(printf '%s' "$1" | sed 's/-/[-_]/g')(=| +)[\"']?[^[:space:]\"'\\\\]+" | tail -n 1 | sed "s/^[^= ]*. *[\"']\{0,1\}//"
}
# Only the running process shows a value that comes from a variable, or from a script that starts the kubelet.
kubelet_flag() (
    value=$(all_kubelet_lines | last_flag "$1")
    case $value in
    '' | *'$'* | *%*) value=$({ tr '\0' ' ' <"/proc/$(kubelet_property MainPID | grep . || echo 0)/cmdline"; } 2>/dev/null | last_flag "$1") ;;
    esac
    printf '%s\n' "$value"
)
kubelet_node_name() { { kubelet_flag hostname-override | grep . || uname -n; } | tr '[:upper:]' '[:lower:]'; }

kubelet_files() (
    for main in "$(kubelet_flag config)" /var/lib/kubelet/config.yaml; do
        [ ! -f "$main" ] || { printf '%s\n' "$main"; break; }
    done
    folder=$(kubelet_flag config-dir)
    [ ! -d "$folder" ] || find -L "$folder" -type f -name '*.conf' | LC_ALL=C sort
)

kubelet_setting() {
    kubelet_files | while IFS= read -r file; do awk '!/^[ \t]*#/' "$file"; done |
        grep -oE "(^|[{,] *|^ +\")\"?$1\"? *:[[:space:]]*[\"']?[^[:space:]\"',}#]*" | tail -n 1 | sed "s/^[^:]*:[[:space:]]*[\"']\{0,1\}//"
}
kubelet_static_pods() { kubelet_flag pod-manifest-path | grep . || kubelet_setting staticPodPath; }
