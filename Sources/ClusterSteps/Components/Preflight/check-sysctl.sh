# `$@` the settings, one an argument; only this file is applied, never all sysctl files.
. Basics/file-writing.sh
file=/etc/sysctl.d/zz-rollbook.conf
printf '%s\n' '# Kubernetes needs these; written by rollbook' "$@" | replace "$file" 644 && sysctl -q -p "$file"
