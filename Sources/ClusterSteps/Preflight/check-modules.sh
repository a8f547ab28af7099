# $1 modules to load, $2 modules for the next boots, both separated by spaces.
file=/etc/modules-load.d/90-rollbook.conf
for module in $1; do modprobe "$module" || exit 1; done
[ -n "$2" ] || exit 0
mkdir -p /etc/modules-load.d || exit 1
{ cat "$file" 2>/dev/null || echo "# Kubernetes needs these; written by rollbook"; for module in $2; do echo "$module"; done; } \
    >"$file.new" || exit 1
chmod 0644 "$file.new" && sync "$file.new" && mv "$file.new" "$file"
