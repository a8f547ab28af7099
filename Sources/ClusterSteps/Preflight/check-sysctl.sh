# `$@` the settings, one an argument; only this file is applied, never everybody's.
file=/etc/sysctl.d/zz-rollbook.conf
mkdir -p /etc/sysctl.d || exit 1
{ echo "# Kubernetes needs these; written by rollbook"; printf '%s\n' "$@"; } >"$file.new" || exit 1
chmod 0644 "$file.new" && sync "$file.new" && mv "$file.new" "$file" && sysctl -q -p "$file"
