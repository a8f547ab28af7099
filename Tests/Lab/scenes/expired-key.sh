# A repository on the host whose root folder is $3, like pkgs.k8s.io: one key signs all minors, and 1.$1 serves a copy of it that has expired.
# The host's keyring gets the copy $2: `valid` or `expired`. It runs outside of the host, which has no gpg-agent.
# shellcheck shell=sh
home=$(mktemp -d); umask 022; mkdir -p "$3/srv/mirror"; cd "$3/srv/mirror" || exit 1
G() { gpg --homedir "$home" --batch --quiet --pinentry-mode loopback --passphrase '' "$@"; }
G --faked-system-time 20200101T000000 --quick-generate-key mirror rsa2048 sign 1y
G --export --armor >expired
G --quick-set-expire "$(G --list-keys --with-colons | awk -F: '$1 == "fpr" { print $10; exit }')" 1y
G --export --armor >valid
for minor in $(($1 - 1)) "$1" $(($1 + 1)); do
    folder=core:/stable:/v1.$minor/deb; mkdir -p "$folder"
    printf 'Package: kubeadm\nVersion: 1.%s.0-1.1\nArchitecture: all\nFilename: none.deb\nSize: 1\n\n' "$minor" >"$folder/Packages"
    printf 'Date: %s\nSHA256:\n %s %s Packages\n' "$(date -uR)" "$(sha256sum <"$folder/Packages" | cut -c1-64)" \
        "$(wc -c <"$folder/Packages")" | G --clearsign >"$folder/InRelease"
    if [ "$minor" -gt "$1" ]; then cp valid "$folder/Release.key"; else cp expired "$folder/Release.key"; fi
done
G --dearmor <"$2" >"$3/etc/apt/keyrings/mirror.gpg"
gpgconf --homedir "$home" --kill all; rm -r "$home"
list=$3/etc/apt/sources.list.d/kubernetes.list; cp -p "$list" "$3/root/"
echo "deb [signed-by=/etc/apt/keyrings/mirror.gpg] file:///srv/mirror/core:/stable:/v1.$(($1 - 1))/deb/ /" >"$list"
