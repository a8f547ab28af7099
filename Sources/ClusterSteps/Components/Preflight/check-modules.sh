# $1 modules to load, $2 modules for the next boots, both separated by spaces.
. Basics/file-writing.sh
file=/etc/modules-load.d/90-rollbook.conf
for module in $1; do modprobe "$module" || exit 1; done
[ -n "$2" ] || exit 0
{
    cat "$file" 2>/dev/null || echo "# Kubernetes needs these; written by rollbook"
    for module in $2; do echo "$module"; done
} | replace "$file" 644
