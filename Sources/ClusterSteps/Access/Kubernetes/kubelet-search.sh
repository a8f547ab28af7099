# Read-only: defines `describe_kubelet`, which finds what the kubelet reads at its next start. kubelet-files.sh reads its lines.
# Reads: captured names_files
# Sets: files_of_kubelet flag_value kubelet_properties sources_of_kubelet unit_of_kubelet words_of_process words_of_unit
# shellcheck disable=SC2086,SC2295 # lists are split into words, and `spelled` is a pattern, on purpose
. Basics/lines.sh
. Basics/time-limit.sh

# FILE…: adds those to `sources_of_kubelet` that exist and are new. systemd says behind an environment file whether it is optional.
add_kubelet_sources() {
    local file
    for file; do
        file=${file#EnvironmentFiles=}
        file=${file% (ignore_errors=*}
        case $file in /*) [ -f "$file" ] || continue ;; *) continue ;; esac
        case $eol$sources_of_kubelet in *"$eol$file$eol"*) continue ;; esac
        sources_of_kubelet=$sources_of_kubelet$file$eol
    done
}
find_kubelet_sources() {
    sources_of_kubelet=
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

# In a unit, ExecStartPre and similar lines have the flags of other commands.
# If `names_files` is set, the name of each file comes first, behind `#`.
kubelet_lines() {
    awk -v names="${names_files-}" '
        FNR == 1 && names { print "#" FILENAME }
        FNR == 1 { isUnit = FILENAME ~ /[.]service($|[.]d\/)/; isGoingOn = 0 }
        /^[ \t]*[#;]/ { next }
        !isUnit || isGoingOn || /^[ \t]*(ExecStart|Environment)[ \t]*=/ { print; isGoingOn = /\\$/ }' "$@" </dev/null
}

# NAME WORD…: sets `flag_value` to the last value of that flag. The kubelet treats an underscore in a flag as a dash.
last_flag() {
    local spelled rest previous word given
    spelled=
    rest=$1
    shift
    while [ "$rest" != "${rest#*-}" ]; do
        spelled="$spelled${rest%%-*}[-_]"
        rest=${rest#*-}
    done
    spelled=$spelled$rest
    flag_value=
    previous=
    for word; do
        case $previous in *--$spelled) given=$word ;; *) given= ;; esac
        case $word in *--$spelled=*) given=${word##*--$spelled=} ;; esac
        given=${given#[\"\']}
        given=${given%%[[:space:]\"\'\\]*}
        flag_value=${given:-$flag_value}
        previous=$word
    done
}
# NAME: sets `flag_value`. Only the running process shows a value that comes from a variable, or from a script that starts the kubelet.
find_kubelet_flag() {
    local options
    options=$-
    set -f
    last_flag "$1" $words_of_unit
    case $flag_value in '' | *'$'* | *%*) last_flag "$1" $words_of_process ;; esac
    case $options in *f*) ;; *) set +f ;; esac
}

# FILE…: prints `setting KEY=VALUE` for the top-level keys of YAML, and for the keys of JSON.
print_kubelet_settings() {
    [ $# = 0 ] || awk '!/^[ \t]*#/ {
        rest = $0
        sub(/^ +"/, "", rest)
        rest = (rest ~ /^ / ? "" : ",") rest
        while (match(rest, /[{,] *"?[A-Za-z0-9]+"? *:[ \t]*["\047]?/)) {
            key = substr(rest, RSTART, RLENGTH); gsub(/[^A-Za-z0-9]/, "", key)
            value = rest = substr(rest, RSTART + RLENGTH); sub(/[ \t\r"\047,}#].*/, "", value)
            print "setting " key "=" value
        }
    }' "$@"
}

kubelet_properties='-p FragmentPath -p DropInPaths -p EnvironmentFiles -p MainPID -p ExecStart'
# TEXT, what systemd shows of these properties: sets `files_of_kubelet` to the configuration and its drop-ins.
find_kubelet_files() {
    local main
    unit_of_kubelet=$1
    find_kubelet_sources
    words_of_unit=
    [ -z "$sources_of_kubelet" ] || words_of_unit=$(with_lines "$sources_of_kubelet" kubelet_lines)
    pick "$unit_of_kubelet" MainPID=
    words_of_process=
    [ "${picked:-0}" = 0 ] || words_of_process=$(tr '\0\n' '  ' 2>/dev/null <"/proc/$picked/cmdline")

    files_of_kubelet=
    find_kubelet_flag config
    for main in "$flag_value" /var/lib/kubelet/config.yaml; do
        [ ! -f "$main" ] || { files_of_kubelet=$main; break; }
    done
    find_kubelet_flag config-dir
    [ ! -d "$flag_value" ] || files_of_kubelet=$files_of_kubelet$eol$(find -L "$flag_value" -type f -name '*.conf' | LC_ALL=C sort)
}

# Fails if systemd did not answer in time.
describe_kubelet() {
    local systemd_code
    systemd_code=0
    capture 10 systemctl show kubelet $kubelet_properties || systemd_code=$?
    find_kubelet_files "$captured"
    with_lines "$sources_of_kubelet" prefixed 'source '
    with_lines "$files_of_kubelet" prefixed 'file '
    with_lines "$files_of_kubelet" print_kubelet_settings
    pick "$unit_of_kubelet" 'ExecStart={ path='
    printf 'program %s\n' "${picked%% *}"
    printf 'process %s\nunit ' "$words_of_process"
    with_lines "$words_of_unit" printf '%s '
    [ "$systemd_code" != 124 ]
}
