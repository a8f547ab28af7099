# Finds the cluster's etcd on a host and defines how to query it. It has only functions, which etcd-access.sh calls.
#
# A host may have more than one etcd: for events, of an application, of a cluster within the cluster. The cluster's is the one that
# the static pod's manifest `etcd.yaml` (also where Rollbook parked it) or the unit `etcd.service` describes; its process is known
# by what it works on, never by its name alone. Endpoint, certificates and container are read from that process: its command line,
# then its environment, or its configuration file, which makes etcd ignore the rest. What the host's shells export has no effect.
#
# `etcdctl` is taken from the container where etcd runs in one, else from the host. It is started in the namespaces of etcd's process,
# which needs no client of the container runtime. That runs a binary of the container with the host's privileges, so it is done only
# where the process writes this host's database. Any other container is entered with `crictl exec`, which confines it. Never with
# `-s`: the sync form drops the output that matters when a member is down (cri-tools 431, and recordings of a kubeadm cluster).
#
# It takes the arguments that etcd-access.sh describes.
# shellcheck disable=SC2086 # lists are split into words on purpose
# shellcheck disable=SC2034 # sets variables for the scripts that include it
. Access/Kubernetes/manifest-flags.sh
. Basics/file-reading.sh
pki=$1; shift; if [ -n "$pki" ]; then kubernetes=${pki%/*}; else kubernetes=$1; shift; fi
if [ -n "$pki" ] && [ ! -d "$kubernetes/manifests" ] && [ -d /etc/kubernetes/manifests ]; then kubernetes=/etc/kubernetes; fi
parked=/var/lib/rollbook-host/parked/etcd.yaml; form=none; source=; unit=; args=; envs=; root=; folder=; fixed=
# Sets `told` to what etcd takes from `args` and `envs`: a configuration file alone, else flags before variables.
tell() {
    told=; conf=
    [ -n "$args$envs" ] || return 0
    told=$(with_input "$envs$eol--$eol$args" exec awk '
        function flag(word) {
            for (left = 20; left && match(word, /[$][{][A-Za-z0-9_]+[}]/); left--)
                word = substr(word, 1, RSTART - 1) value[substr(word, RSTART + 2, RLENGTH - 3)] substr(word, RSTART + RLENGTH)
            if (word ~ /^--?[a-z]/) {
                sub(/^--?/, "", word); open = ""; if (index(word, "=")) flags[++count] = word; else open = word
            } else if (open != "") { flags[++count] = open "=" word; open = "" }
        }
        $0 == "--" && !behind { behind = 1; next }
        !behind {
            sub(/^[ \t]+/, ""); at = index($0, "="); name = substr($0, 1, at - 1); value[name] = substr($0, at + 1)
            if (sub(/^ETCD_/, "", name)) { gsub(/_/, "-", name); print tolower(name) "=" substr($0, at + 1) }
            next
        }
        /^[$][A-Za-z_][A-Za-z0-9_]*$/ { n = split(value[substr($0, 2)], part); for (i = 1; i <= n; i++) flag(part[i]); next }
        { flag($0) }
        END { for (i = 1; i <= count; i++) print flags[i] }') || exit 9
    setting config-file; conf=$v; [ -n "$conf" ] || return 0
    told=; [ -r "$root$conf" ] || return 0
    told=$(awk '
        /^[^ #]/ { section = $1 }
        /^ / && section != "client-transport-security:" { next }
        { sub(/^ +/, ""); sub(/ +$/, "") }
        match($0, /^[a-z0-9-]+: */) {
            if (seen[$1]++) next; name = $1
            $0 = substr($0, RLENGTH + 1); gsub(/["\047]/, ""); print substr(name, 1, length(name) - 1) "=" $0
        }' "$root$conf") || exit 9
}
# Sets `v`.
setting() { pick "$told" "$1="; v=$picked; }
flag() { setting "$1"; printf '%s' "$v"; }

# Reads the manifest or the unit.
find_installation() {
    for f in "$kubernetes/manifests/etcd.yaml" "$parked"; do
        if [ -f "$f" ]; then form=static-pod; source=$f; break; fi
    done
    if [ "$form" = static-pod ]; then
        read_flags "$source"; args=$flags_of_pod
        envs=
        [ -r "$source" ] || exit 9
        ! has_text "$source" ETCD_ || envs=$(awk '
            /^ *- *name: *ETCD_/ { name = $NF; next }
            name != "" && /^ *value: / { sub(/^ *value: */, ""); gsub(/["\047]/, ""); print name "=" $0 }
            { name = "" }' "$source") || exit 9
    else
        shown=$(systemctl show -p LoadState -p FragmentPath -p WorkingDirectory -p ExecStart -p Environment -p EnvironmentFiles \
            etcd.service 2>/dev/null)
        pick "$shown" LoadState=
        if [ "$picked" = loaded ]; then
            shown() { printf '%s\n' "$shown" | sed -n "s/^$1=//p"; }
            form=unit
            pick "$shown" FragmentPath=; unit=$picked; source=$unit
            pick "$shown" WorkingDirectory=; folder=$picked
            args=$(shown ExecStart | sed -n 's/.*argv\[\]=\(.*\) ; ignore_errors.*/\1/p' | tr ' ' '\n'); [ -n "$args" ] || exit 9
            envs=$(shown Environment | tr ' ' '\n')
            for f in $(shown EnvironmentFiles | sed 's/ (ignore_errors=.*//'); do
                [ -r "$f" ] && { source=$f; envs="$envs$eol$(grep -v '^[[:space:]]*#' "$f" | sed "s/=[\"']\(.*\)[\"']\$/=\1/")"; }
            done
        fi
    fi
    tell; [ -z "$conf" ] || [ "$form" = static-pod ] || source=$conf
    setting name; name=$v
    setting data-dir; data=$v
    setting wal-dir; wal=$v
    setting initial-advertise-peer-urls; peer=$v
    setting advertise-client-urls; client=$v
    case $form:$data in
    unit:/*) ;;
    unit:*)
        case $folder in /*) ;; *) folder= ;; esac
        if [ -n "$conf" ] && [ ! -r "$conf" ]; then data=; else data=${folder%/}/${data:-${name:-default}.etcd}; fi ;;
    esac
    data=${data%/}; wal=${wal%/}; [ ! -L "$data" ] || data=$(readlink -f -- "$data")
    [ ! -L "$wal" ] || wal=$(readlink -f -- "$wal"); [ "$wal" != "$data/member/wal" ] || wal=
    case $form in
    static-pod)
        setting initial-cluster
        if [ -n "$conf" ]; then fixed="its manifest takes --initial-cluster from the file $conf"
        elif [ -z "$v" ]; then fixed="its manifest has no --initial-cluster"; fi ;;
    unit)
        if [ -n "$conf" ]; then [ -f "$conf" ] || fixed="its configuration file $conf is missing"
        elif printf '%s\n' "$args" | grep -Eq '^--?initial-cluster(-state)?(=|$)'; then
            fixed="its unit gives --initial-cluster as a flag, which nothing else overrides; move it to an environment file"
        elif [ "$source" = "$unit" ]; then fixed="its unit has no environment file for --initial-cluster"; fi ;;
    esac
}
# Like `tell`, for a running process.
of() { root=$1/root; args=$(tr '\0' '\n' <"$1/cmdline"); envs=$(tr '\0' '\n' <"$1/environ"); tell; } 2>/dev/null
# Sets `pid` to the process of this installation: it has this host's data directory, or else the member's own peer URL. Where nothing is
# installed in a way that is known: the only etcd in the host's own network that listens where the API server is configured to connect.
find_process() {
    near=; alone=; known=$peer; case $peer in *'$('* | *//localhost:* | *//127.*) known= ;; esac
    named_etcd=
    for d in /proc/[0-9]*; do
        { read -r c <"$d/comm"; } 2>/dev/null && [ "$c" = etcd ] || continue
        # The search ends at the process with this host's data, so the likely one comes first.
        if [ "$d/root$data" -ef "$data" ]; then named_etcd="$d $named_etcd"; else named_etcd="$named_etcd $d"; fi
    done
    for d in $named_etcd; do
        of "$d"; setting data-dir
        case $v in
        /*) v=$d/root$v ;;
        '') setting name; v=$d/cwd/${v:-default}.etcd ;;
        *) v=$d/cwd/$v ;;
        esac
        if [ -n "$data" ] && [ "$v" -ef "$data" ]; then near=$d; break; fi
        setting initial-advertise-peer-urls; [ -z "$known" ] || [ "$v" != "$known" ] || near=$d
        [ "$(readlink "$d/ns/net")" = "$(readlink /proc/self/ns/net)" ] || continue
        find_etcd_servers
        setting listen-client-urls
        for u in $(printf '%s' "${v:-http://localhost:2379}" | tr , ' '); do
            case ${etcd_servers:-":${u##*:},"} in *":${u##*:},"*) alone="$alone $d"; break ;; esac
        done
    done
    if [ -z "$near" ]; then
        case $form:$peer in none:* | *'$('*) ;; *) alone= ;; esac
        set -- $alone; near=${1-}
        if [ $# -gt 1 ]; then
            echo "$# processes are called etcd, and neither $kubernetes/manifests/etcd.yaml nor etcd.service says which is the cluster's" >&2
            return 9
        fi
    fi
    [ -n "$near" ] || { echo 'no etcd process' >&2; return 1; }
    pid=${near#/proc/}
}
# Prints that process, and leaves the variables as they are.
process() (find_process && printf '%s' "$pid")
running() { process >/dev/null 2>&1; [ "$?" != 1 ]; }
# Whether the process has one of these files open for writing.
writes_to() {
    for file; do
        for descriptor in "/proc/$pid/fd"/*; do
            [ "$descriptor" -ef "$file" ] || continue
            while read -r descriptor_line; do
                case $descriptor_line in flags:*[12]) return 0 ;; esac
            done 2>/dev/null <"/proc/$pid/fdinfo/${descriptor##*/}"
        done
    done
    return 1
}
# Whether the process writes the data of the etcd that is installed here. Flags and links can be imitated by any pod; this cannot.
is_installed_etcd() {
    ! writes_data_in "$data" || return 0
    [ "$form" = static-pod ] || return 1
    volumes=$(sed -n "s/^ *path: *[\"']*\(\/[^\"' ]*\).*/\1/p" "$source")
    writes_data_in $volumes
}
# FOLDER…
writes_data_in() {
    for folder; do
        [ -d "$folder/member" ] || continue
        # A defragmentation closes the database for a moment, but never the log.
        ! writes_to "$folder/member/snap/db" "${wal:-$folder/member/wal}"/*.wal || return 0
    done
    return 1
}
# Ends the script if the process has ended since it was found: that etcd is down, which is more than "it cannot be asked".
exit_if_ended() {
    [ -z "$(tr -d '\0' 2>/dev/null <"/proc/$pid/cmdline")" ] || return 0
    echo 'no etcd process' >&2
    exit 44
}
# An etcd that has just started has not opened its data yet, and one in a crash loop ends before it does.
opens_installed_data() {
    for _ in 1 2 3 4 5; do
        ! is_installed_etcd || return 0
        exit_if_ended
        sleep 0.5
    done
    return 1
}
# Sets `inner` to the path of etcdctl in the container of the process.
find_inner_etcdctl() {
    command -v nsenter >/dev/null 2>&1 && [ "$form" != none ] || return 1
    pick "$envs" PATH=; search=${picked:+$picked:}/usr/local/bin:/usr/bin:/bin:
    while [ -n "$search" ]; do
        programs=${search%%:*}; search=${search#*:}
        [ -x "$root$programs/etcdctl" ] || continue
        opens_installed_data || return 1
        inner=$programs/etcdctl
        return 0
    done
    return 1
}
# Sets `url` to where the process listens for clients: on the loopback address if it does, else at its first URL.
find_url() {
    setting listen-client-urls; v=${v:-http://127.0.0.1:2379}
    url=${v%%,*}; urls=$v,
    while [ -n "$urls" ]; do
        case ${urls%%,*} in *//127.0.0.1:*) url=${urls%%,*}; break ;; esac
        urls=${urls#*,}
    done
    case $url in *//0.0.0.0:* | *//\[::\]:*) url=${url%%//*}//127.0.0.1:${url##*:} ;; esac
}
# Sets what `E` needs, or ends the script.
find_client() {
    find_process || { [ "$?" = 1 ] || exit 9; exit 44; }
    # The search has read the settings of each etcd, and those of the last one are still set.
    [ "$root" = "/proc/$pid/root" ] || of "/proc/$pid"
    setting name; name=$v
    setting data-dir; [ "$form" != none ] || data=$v
    setting quota-backend-bytes; etcd_quota=$v
    setting trusted-ca-file; ca=$v
    setting cert-file; cert=$v
    setting key-file; key=$v
    find_url
    for p in "${ca%/*}/healthcheck-client" "$pki/etcd/healthcheck-client" "$pki/apiserver-etcd-client"; do
        if [ -n "$ca" ] && [ -r "$p.crt" ] && [ -r "$p.key" ]; then cert=$p.crt; key=$p.key; break; fi
    done
    cid=; inner=
    if [ ! "/proc/$pid/root/" -ef / ] && ! find_inner_etcdctl && command -v crictl >/dev/null 2>&1; then
        cid=$(sed -n 's/.*kubepods.*[^0-9a-f]\([0-9a-f]\{64\}\).*/\1/p' "/proc/$pid/cgroup" 2>/dev/null | head -n 1)
        [ -n "$cid" ] || cid=$(crictl ps --name '^etcd$' --label io.kubernetes.pod.namespace=kube-system \
            --state running -q 2>/dev/null | head -n 1)
    fi
    if [ -n "$inner" ] && [ ! -e "$root$cert" ]; then cert=$(flag cert-file); key=$(flag key-file); fi
    if [ -n "$inner$cid" ]; then via=container
    elif command -v etcdctl >/dev/null 2>&1; then via=host
    else
        exit_if_ended
        echo "etcd runs, but no etcdctl can be found to ask it: install etcdctl on the host" >&2
        exit 45
    fi
}
LIMIT=$((5 * ${timeout_factor:-1}))s
E() {
    set -- "${inner:-etcdctl}" --endpoints="$url" --dial-timeout=$((3 * ${timeout_factor:-1}))s --command-timeout="$LIMIT" \
        ${ca:+--cacert="$ca"} ${ca:+--cert="$cert"} ${ca:+--key="$key"} "$@"
    [ -z "$inner" ] || set -- nsenter -t "$pid" -m -n -r -w -- "$@"
    if [ -n "$cid" ]; then crictl exec "$cid" "$@"; else env -i PATH="$PATH" ETCDCTL_API=3 GOMAXPROCS=1 GOGC=400 "$@"; fi
}
