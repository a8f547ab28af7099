# Read-only: the fact `kubernetes.repository-lack`, parsed by RepositoryLack. $1 is the address of a flat repository of apt, $2 a version.
#
# Only a plain answer counts: apt may have a proxy or credentials that curl has not.
status() { curl -sL --max-time 4 -o /dev/null -w '%{http_code}' "${1%/}/$2" 2>/dev/null; }
echo '[lacks]'
if ! command -v apt-get >/dev/null 2>&1; then
    :
elif packages=$(curl -fsL --max-time 8 "${1%/}/Packages" 2>/dev/null); then
    versions=$(printf '%s\n' "$packages" | awk '$1 == "Package:" { name = $2 } name == "kubeadm" && $1 == "Version:" { print $2 }')
    [ -z "$versions" ] || printf '%s\n' "$versions" | sed 's/^[0-9]*://; s/[-+~].*//' | grep -qxF -- "$2" || echo version
elif [ "$(status "$1" InRelease)" = 404 ] && [ "$(status "$1" Release)" = 404 ]; then
    echo repository
fi
echo '[end]'
