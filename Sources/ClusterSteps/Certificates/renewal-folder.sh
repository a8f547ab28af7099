# Where a renewal keeps the old certificates and its notes; $1 is the run, and is taken off the arguments.
#
# `save_certificates` leaves out the authorities' keys, which should be in as few places as possible.
# shellcheck disable=SC2034,SC2154 # shares variables with the scripts that include it
own=/var/lib/rollbook-host/certificates; saved=$own/$1; run=$1; shift
save_certificates() {
  (umask 077; mkdir -p "$own") || exit 1
  [ ! -d "$saved" ] || return 0
  rm -rf "$saved.new"; mkdir -p "$saved.new/pki/etcd" || exit 1
  for f in admin super-admin controller-manager scheduler; do
    [ ! -f "$kubernetes/$f.conf" ] || cp -p -- "$kubernetes/$f.conf" "$saved.new/" || exit 1
  done
  for f in apiserver apiserver-kubelet-client apiserver-etcd-client front-proxy-client \
    etcd/server etcd/peer etcd/healthcheck-client; do
    for e in crt key; do [ ! -f "$pki/$f.$e" ] || cp -p -- "$pki/$f.$e" "$saved.new/pki/$f.$e" || exit 1; done
  done
  find "$saved.new" -type f -exec sync {} + && mv -T -- "$saved.new" "$saved" && sync "$own" || exit 1
}
restart_later() { printf '%s\n' "$@" >>"$own/restart" && sync "$own/restart" "$own" || exit 1; }
