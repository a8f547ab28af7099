# Takes resources. An object that another client changed or deleted meanwhile needs no rewriting.
. Kubernetes/kubectl.sh
for resource; do
  said=$({ K get "$resource" -A -o json | K replace --validate=false -f - >/dev/null; } 2>&1 |
    grep -vE '[(](Conflict|NotFound)[)]|no objects passed|^Warning:' | head -n 1 | cut -c1-300)
  [ -z "$said" ] || { printf '%s\n' "$said" >&2; exit 1; }
done
