# Read-only: the fact `kubernetes.repository-offer`, parsed by RepositoryOffer. $1 is the address of a repository with one minor.
#
# Only a definite answer counts, because the package manager may have a proxy or credentials that curl lacks.
. Access/Packages/repository-entries.sh

base=${1%/}
scheme=${base%%://*}
place=${base#*://}
# The address comes without a login, since sudo logs it. The host's own entry for that server may have one.
login=$(entries | cut -d' ' -f2 | while read -r own; do
    server=${own#"$scheme"://}
    server=${server%%/*}
    case $server in *@"${place%%/*}") printf '%s@\n' "${server%@*}" ;; esac
done | head -n 1)
# FILE OPTION…: a login goes to curl on standard input, where other users cannot see it.
ask() {
    file=$1
    shift
    if [ -z "$login" ]; then
        curl "$@" "$base/$file"
    else
        printf 'url = "%s"\n' "$scheme://$login$place/$file" | curl "$@" --config -
    fi 2>/dev/null
}
get() { ask "$1" -fsL --max-time 8; }
is_missing() { [ "$(ask "$1" -sL --max-time 4 -o /dev/null -w '%{http_code}')" = 404 ]; }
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
