# Read-only: the fact `kubernetes.repository-offer`, parsed by RepositoryOffer. $1 is the address of a repository with one minor.
#
# Only a plain answer counts: the package manager may have a proxy or credentials that curl has not.
base=${1%/}
get() { curl -fsL --max-time 8 "$base/$1" 2>/dev/null; }
is_missing() { [ "$(curl -sL --max-time 4 -o /dev/null -w '%{http_code}' "$base/$1" 2>/dev/null)" = 404 ]; }
absent=
echo '[versions]'
if command -v apt-get >/dev/null 2>&1; then
    if packages=$(get Packages); then
        printf '%s\n' "$packages" | awk '$1 == "Package:" { name = $2 } name == "kubeadm" && $1 == "Version:" { print $2 }' |
            sed 's/^[0-9]*://'
    elif is_missing InRelease && is_missing Release; then
        absent=yes
    fi
elif index=$(get repodata/repomd.xml); then
    primary=$(printf '%s\n' "$index" | grep -o 'repodata/[A-Za-z0-9-]*primary\.xml\.gz' | head -n 1)
    [ -z "$primary" ] || get "$primary" | gzip -dc 2>/dev/null | tr '<' '\n' |
        awk -F'"' '/^name>/ { name = $0 } name == "name>kubeadm" && /^version / { for (i = 1; i < NF; i++) if ($i ~ / ver=$/) print $(i + 1) }'
elif is_missing repodata/repomd.xml; then
    absent=yes
fi
echo '[absent]'
echo "$absent"
echo '[end]'
