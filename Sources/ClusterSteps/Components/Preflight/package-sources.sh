# Read-only: the fact `host.repository`, parsed by PackageSources.
# Sets: current frozen url
# shellcheck disable=SC2013,SC2044,SC2086 # lists are split into words on purpose
# shellcheck disable=SC3012 # dash, bash and busybox compare texts
. Basics/time-limit.sh
. Access/Packages/listed-versions.sh
find_package_manager

echo '[manager]'; echo "$package_manager"
files=
for file in /etc/apt/sources.list /etc/apt/sources.list.d/*.list /etc/apt/sources.list.d/*.sources \
    /etc/yum.repos.d/*.repo /etc/zypp/repos.d/*.repo; do
    [ -r "$file" ] && files="$files $file"
done
lines=$(for file in $files; do
    case $file in
    *.repo) awk -v f="$file" 'function out() { if (on && u ~ /:/) print f, u } /^\[/ { out(); on = 1; u = "" }
        { l = $0; sub(/[ \t]*=[ \t]*/, "=", l) } l ~ /^enabled=(0|false|no)/ { on = 0 }
        l ~ /^baseurl=/ { sub(/^baseurl=/, "", l); u = l } END { out() }' "$file" ;;
    *.sources) awk -v f="$file" 'function out() { if (on && u != "") print f, u } BEGIN { on = 1 }
        /^[ \t]*$/ { out(); on = 1; u = "" } tolower($1) == "enabled:" && tolower($2) == "no" { on = 0 }
        tolower($1) == "uris:" { u = $2 } END { out() }' "$file" ;;
    *) awk -v f="$file" '$1 == "deb" { i = 2; if ($2 ~ /^\[/) { while ($i !~ /\]$/ && i < NF) i++; i++ } print f, $i }' "$file" ;;
    esac
done 2>/dev/null)
# LINE…, each `FILE URL`: sets `current` and `frozen` to those of Kubernetes, and `url` to the first one with upstream's layout.
sort_sources() {
    local line
    current=; frozen=; url=
    for line; do
        case $line in
        *apt.kubernetes.io* | *packages.cloud.google.com*)
            case $line in *[Kk]ubernetes*) frozen=$frozen$line$eol ;; esac ;;
        *pkgs.k8s.io* | *core:/stable:/v* | *core:/prerelease:/v*)
            current=$current$line$eol
            if [ -z "$url" ] || [ "${line#* }" \< "$url" ]; then url=${line#* }; fi ;;
        *kubernetes*) current=$current$line$eol ;;
        esac
    done
}
with_lines "$lines" sort_sources
printf '[sources]\n%s[frozen]\n%s' "$current" "$frozen"
echo '[keys]'
keys=
for file in $(grep -lsE 'core:/(stable|prerelease):/v' /dev/null $files); do
    for keyring in $(sed -n -e 's/.*signed-by=\([^] ]*\).*/\1/p' -e 's/^[Ss]igned-[Bb]y:[[:space:]]*\(\/.*\)/\1/p' "$file"); do
        case " $keys " in *" $keyring "*) continue ;; esac
        keys="$keys $keyring"
        [ -e "$keyring" ] || { echo "missing $keyring"; continue; }
        command -v gpg >/dev/null || { echo "unread $keyring"; continue; }
        limited 10 gpg --homedir /proc/self --lock-never --no-options --no-keyring --batch --list-packets "$keyring" 2>/dev/null |
            awk -v k="$keyring" -v now="$(date +%s)" 'function out() { if (n && (!best || best >= now)) good = 1; best = 0 }
                function part(u, x) { if (!match(s, "[0-9]+" u)) return 0; x = substr(s, RSTART, RLENGTH - 1); return x + 0 }
                /^:public key packet/ { out(); n++; below = 0; fresh = 1 }
                /^:public sub key packet/ { below = 1 }
                fresh && match($0, /created [0-9]+/) { made = substr($0, RSTART + 8, RLENGTH - 8) + 0; fresh = 0 }
                !below && /key expires after/ { s = $0; sub(/.*after /, "", s)
                    t = made + 60 * (part("m") + 60 * (part("h") + 24 * (part("d") + 365 * part("y")))); if (t > best) best = t }
                END { out(); print (n == 0 ? "unread" : good ? "valid" : "expired"), k }'
    done
done
echo '[offered]'
versions=$(listed_kubeadm_versions)
[ -z "$versions" ] || with_input "$versions" sort -ruV
echo '[installed]'
if command -v dpkg-query >/dev/null; then
    print_lines "$(dpkg-query -W -f '${db:Status-Status} ${Version}\n' kubeadm 2>/dev/null)" 'installed '
else rpm -q --qf '%{VERSION}\n' kubeadm 2>/dev/null | grep -E '^[0-9]'; fi
echo '[age]'
for folder in /var/lib/apt/lists /var/cache/dnf /var/cache/libdnf5 /var/cache/zypp/raw; do
    [ -d "$folder" ] || continue
    newest=
    for written in $(find "$folder" -maxdepth 4 -type f \( -name '*Release' -o -name '*Packages*' -o -name 'repomd.xml' \) \
        -printf '%T@\n' 2>/dev/null); do
        [ "${written%.*}" -lt "${newest:-0}" ] || newest=${written%.*}
    done
    [ -n "$newest" ] && echo $((($(date +%s) - newest) / 86400)) && break
done
echo '[automatic]'
command -v unattended-upgrade >/dev/null && apt-config dump APT::Periodic::Unattended-Upgrade 2>/dev/null | grep -q '"[1-9]' &&
    echo unattended-upgrades
! command -v dnf >/dev/null || for u in dnf-automatic.timer dnf-automatic-install.timer dnf5-automatic.timer; do
    limited 10 systemctl is-active --quiet "$u" 2>/dev/null && echo "$u"
done
echo '[unheld]'
! command -v dpkg-query >/dev/null ||
    print_lines "$(dpkg-query -W -f '${db:Status-Abbrev}|${Package}\n' kubelet kubeadm kubectl 2>/dev/null)" 'ii |'
proxy=
! command -v apt-config >/dev/null || case $(apt-config dump Acquire::http::Proxy Acquire::https::Proxy 2>/dev/null) in
*::[Pp][Rr][Oo][Xx][Yy]' "'[!\"]*) proxy=yes ;;
esac
[ ! -e /etc/dnf/dnf.conf ] || ! grep -qE '^proxy[[:space:]]*=' /etc/dnf/dnf.conf || proxy=yes
echo '[proxy]'; [ -n "$proxy" ] && echo yes
echo '[dial]'
[ -z "$proxy" ] && command -v bash >/dev/null && for u in $url; do
    case $u in https://*) port=443 ;; http://*) port=80 ;; *) continue ;; esac
    host=${u#*://}; host=${host%%/*}; host=${host##*@}
    case $host in *:*) port=${host##*:}; host=${host%:*} ;; esac
    timeout 3 bash --norc -c 'exec 3<>"/dev/tcp/$0/$1"' "$host" "$port" 2>/dev/null || echo "$host:$port"
done
echo '[end]'
