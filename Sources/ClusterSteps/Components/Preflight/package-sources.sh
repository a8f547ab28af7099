# Read-only: the fact `host.repository`, parsed by PackageSources.
# shellcheck disable=SC2013 # lists are split into words on purpose
. Basics/time-limit.sh
. Access/Packages/package-queries.sh

echo '[manager]'; echo "$pm"
files=
for f in /etc/apt/sources.list /etc/apt/sources.list.d/*.list /etc/apt/sources.list.d/*.sources \
    /etc/yum.repos.d/*.repo /etc/zypp/repos.d/*.repo; do
    [ -r "$f" ] && files="$files $f"
done
frozen='apt\.kubernetes\.io|packages\.cloud\.google\.com'
lines=$(for f in $files; do
    case $f in
    *.repo) awk -v f="$f" 'function out() { if (on && u ~ /:/) print f, u } /^\[/ { out(); on = 1; u = "" }
        { l = $0; sub(/[ \t]*=[ \t]*/, "=", l) } l ~ /^enabled=(0|false|no)/ { on = 0 }
        l ~ /^baseurl=/ { sub(/^baseurl=/, "", l); u = l } END { out() }' "$f" ;;
    *.sources) awk -v f="$f" 'function out() { if (on && u != "") print f, u } BEGIN { on = 1 }
        /^[ \t]*$/ { out(); on = 1; u = "" } tolower($1) == "enabled:" && tolower($2) == "no" { on = 0 }
        tolower($1) == "uris:" { u = $2 } END { out() }' "$f" ;;
    *) awk -v f="$f" '$1 == "deb" { i = 2; if ($2 ~ /^\[/) { while ($i !~ /\]$/ && i < NF) i++; i++ } print f, $i }' "$f" ;;
    esac
done 2>/dev/null)
echo '[sources]'; echo "$lines" | grep -E 'pkgs\.k8s\.io|core:/(stable|prerelease):/v|kubernetes' | grep -E -v "$frozen"
echo '[frozen]'; echo "$lines" | grep -E "$frozen" | grep -i kubernetes
url=$(echo "$lines" | awk '/pkgs\.k8s\.io|core:\/(stable|prerelease):\/v/ && (first == "" || $2 < first) { first = $2 } END { print first }')
echo '[keys]'
for f in $files; do
    grep -lE 'core:/(stable|prerelease):/v' "$f" >/dev/null 2>&1 || continue
    for k in $(sed -n -e 's/.*signed-by=\([^] ]*\).*/\1/p' -e 's/^[Ss]igned-[Bb]y:[[:space:]]*\(\/.*\)/\1/p' "$f" | sort -u); do
        [ -e "$k" ] || { echo "missing $k"; continue; }
        command -v gpg >/dev/null || { echo "unread $k"; continue; }
        limited 10 gpg --homedir /proc/self --lock-never --no-options --no-keyring --batch --list-packets "$k" 2>/dev/null |
            awk -v k="$k" -v now="$(date +%s)" 'function out() { if (n && (!best || best >= now)) good = 1; best = 0 }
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
if command -v apt-cache >/dev/null; then
    limited 20 apt-cache madison kubeadm 2>/dev/null | awk -F'|' '{ print $2 }'
elif command -v dnf >/dev/null; then
    limited 20 dnf -q --cacheonly "$lenient" "$all" list --showduplicates kubeadm 2>/dev/null | awk '$1 ~ /^kubeadm\./ { print $2 }'
elif command -v zypper >/dev/null; then
    limited 20 zypper --non-interactive --no-refresh se -s --match-exact kubeadm 2>/dev/null |
        awk -F'|' '$2 ~ /kubeadm/ && $3 ~ /package/ { print $4 }'
fi | sed 's/^[[:space:]]*//; s/^[0-9]*://' | sort -ruV
echo '[installed]'
if command -v dpkg-query >/dev/null; then
    dpkg-query -W -f '${db:Status-Status} ${Version}\n' kubeadm 2>/dev/null | sed -n 's/^installed //p'
else rpm -q --qf '%{VERSION}\n' kubeadm 2>/dev/null | grep -E '^[0-9]'; fi
echo '[age]'
for d in /var/lib/apt/lists /var/cache/dnf /var/cache/libdnf5 /var/cache/zypp/raw; do
    [ -d "$d" ] || continue
    newest=$(find "$d" -maxdepth 4 -type f \( -name '*Release' -o -name '*Packages*' -o -name 'repomd.xml' \) -printf '%T@\n' 2>/dev/null |
        sort -n | tail -n 1)
    [ -n "$newest" ] && echo $(( ($(date +%s) - ${newest%.*}) / 86400 )) && break
done
echo '[automatic]'
command -v unattended-upgrade >/dev/null && apt-config dump APT::Periodic::Unattended-Upgrade 2>/dev/null | grep -q '"[1-9]' &&
    echo unattended-upgrades
! command -v dnf >/dev/null || for u in dnf-automatic.timer dnf-automatic-install.timer dnf5-automatic.timer; do
    limited 10 systemctl is-active --quiet "$u" 2>/dev/null && echo "$u"
done
echo '[unheld]'
command -v dpkg-query >/dev/null && dpkg-query -W -f '${db:Status-Abbrev}|${Package}\n' kubelet kubeadm kubectl 2>/dev/null |
    sed -n 's/^ii |//p'
proxy=$({ apt-config dump 2>/dev/null | grep -iE '^Acquire::https?::Proxy "[^"]'
    grep -hsE '^proxy[[:space:]]*=' /etc/dnf/dnf.conf; } | head -n 1)
echo '[proxy]'; [ -n "$proxy" ] && echo yes
echo '[dial]'
[ -z "$proxy" ] && command -v bash >/dev/null && for u in $url; do
    case $u in https://*) port=443 ;; http://*) port=80 ;; *) continue ;; esac
    host=${u#*://}; host=${host%%/*}; host=${host##*@}
    case $host in *:*) port=${host##*:}; host=${host%:*} ;; esac
    timeout 3 env -u BASH_ENV bash --norc -c 'exec 3<>"/dev/tcp/$0/$1"' "$host" "$port" 2>/dev/null || echo "$host:$port"
done
echo '[end]'
