# Read-only: finds the files that the kubelet reads at its next start.
#
#   kubelet_node_name      the name under which it registers, unless a cloud provider chooses another
#   kubelet_sources        the files of its unit and of its environment, in the order in which their flags count
#   kubelet_lines FILE…    the lines of such files that can give it a flag
#   kubelet_flag NAME      the value of a flag
#   kubelet_files          its configuration, then the drop-ins below `--config-dir`, of which a later one wins
#   kubelet_setting KEY    the value of a top-level key in them, without quotes
#   kubelet_static_pods    the folder of its static pods
# shellcheck disable=SC2046,SC2086,SC2295 # lists are split into words, and `spelled` is a pattern, on purpose
# shellcheck disable=SC2154 # lines.sh sets `eol` and `picked`
. Basics/lines.sh
. Access/Kubernetes/kubelet-unit.sh

# FILE…: adds those to `sources_of_kubelet` that exist and are new. systemd says behind an environment file whether it is optional.
add_kubelet_sources() {
    for kubelet_source; do
        kubelet_source=${kubelet_source#EnvironmentFiles=}
        kubelet_source=${kubelet_source% (ignore_errors=*}
        case $kubelet_source in /*) [ -f "$kubelet_source" ] || continue ;; *) continue ;; esac
        case $eol$sources_of_kubelet in *"$eol$kubelet_source$eol"*) continue ;; esac
        sources_of_kubelet=$sources_of_kubelet$kubelet_source$eol
    done
}
find_kubelet_sources() {
    sources_of_kubelet=
    unit_of_kubelet=$(limited 10 systemctl show kubelet -p FragmentPath -p DropInPaths -p EnvironmentFiles 2>/dev/null) || :
    pick "$unit_of_kubelet" FragmentPath=
    if [ -f "$picked" ]; then
        add_kubelet_sources "$picked"
        pick "$unit_of_kubelet" DropInPaths=
        add_kubelet_sources $picked
        with_lines "$unit_of_kubelet" add_kubelet_sources
        return
    fi
    # Where systemd does not answer, the usual places count.
    set -- /usr/lib/systemd/system/kubelet.service /usr/lib/systemd/system/kubelet.service.d/*.conf \
        /etc/systemd/system/kubelet.service /etc/systemd/system/kubelet.service.d/*.conf
    add_kubelet_sources "$@"
    with_lines "$unit_of_kubelet$eol$(sed -n 's/^EnvironmentFile=-\{0,1\}//p' "$@" 2>/dev/null)" add_kubelet_sources
    add_kubelet_sources /var/lib/kubelet/kubeadm-flags.env /etc/default/kubelet /etc/sysconfig/kubelet
}
find_kubelet_sources
kubelet_sources() { printf '%s' "$sources_of_kubelet"; }

# In a unit, ExecStartPre and similar lines have the flags of other commands.
kubelet_lines() {
    awk '
        FNR == 1 { isUnit = FILENAME ~ /[.]service($|[.]d\/)/; isGoingOn = 0 }
        /^[ \t]*[#;]/ { next }
        !isUnit || isGoingOn || /^[ \t]*(ExecStart|Environment)[ \t]*=/ { print; isGoingOn = /\\$/ }' "$@" </dev/null
}
all_kubelet_lines() { with_lines "$sources_of_kubelet" kubelet_lines; }

# NAME WORD…: sets `value` to the last value of that flag. The kubelet treats an underscore in a flag as a dash.
last_flag() {
    spelled=
    rest=$1
    shift
    while [ "$rest" != "${rest#*-}" ]; do
        spelled="$spelled${rest%%-*}[-_]"
        rest=${rest#*-}
    done
    spelled=$spelled$rest
    value=
    previous=
    for word; do
        case $previous in *--$spelled) given=$word ;; *) given= ;; esac
        case $word in *--$spelled=*) given=${word##*--$spelled=} ;; esac
        given=${given#[\"\']}
        given=${given%%[[:space:]\"\'\\]*}
        value=${given:-$value}
        previous=$word
    done
}
# NAME LINES: sets `value`. Only the running process shows a value that comes from a variable, or from a script that starts the kubelet.
find_kubelet_flag() {
    set -f
    last_flag "$1" $2
    case $value in '' | *'$'* | *%*)
        main_pid=$(kubelet_property MainPID)
        last_flag "$1" $(tr '\0' ' ' 2>/dev/null <"/proc/${main_pid:-0}/cmdline") ;;
    esac
    set +f
}
kubelet_flag() (
    find_kubelet_flag "$1" "$(all_kubelet_lines)"
    printf '%s\n' "$value"
)
kubelet_node_name() { { kubelet_flag hostname-override | grep . || uname -n; } | tr '[:upper:]' '[:lower:]'; }

kubelet_files() (
    lines=$(all_kubelet_lines)
    find_kubelet_flag config "$lines"
    for main in "$value" /var/lib/kubelet/config.yaml; do
        [ ! -f "$main" ] || { printf '%s\n' "$main"; break; }
    done
    find_kubelet_flag config-dir "$lines"
    [ ! -d "$value" ] || find -L "$value" -type f -name '*.conf' | LC_ALL=C sort
)

kubelet_setting() {
    with_lines "$(kubelet_files)" awk '!/^[ \t]*#/' </dev/null |
        grep -oE "(^|[{,] *|^ +\")\"?$1\"? *:[[:space:]]*[\"']?[^[:space:]\"',}#]*" | tail -n 1 | sed "s/^[^:]*:[[:space:]]*[\"']\{0,1\}//"
}
kubelet_static_pods() { kubelet_flag pod-manifest-path | grep . || kubelet_setting staticPodPath; }
