# Defines `processes COMPONENT` and `is_restarted COMPONENT OLD_PROCESSES`.
# shellcheck disable=SC2154 # the including script sets `kubernetes`
. Kubernetes/control-plane-processes.sh
. Kubernetes/relabel.sh
processes() {
  data=$(sed -n "s/^ *- *[\"']*--data-dir=\([^\"']*\).*/\1/p" "$kubernetes/manifests/$1.yaml" | head -n 1)
  for d in /proc/[0-9]*; do
    # An application's etcd has another data directory.
    is_component "$d" || { [ "$component" = etcd ] &&
      { tr '\0' '\n' <"$d/cmdline"; } 2>/dev/null | grep -qxF -- "--data-dir=${data:-/}"; } || continue
    [ "$component" != "$1" ] || printf ' %s ' "${d##*/}"
  done
}
is_restarted() {
  now=$(processes "$1"); [ -n "$now" ] || return 1
  for p in $2; do case $now in *" $p "*) return 1 ;; esac; done
}
