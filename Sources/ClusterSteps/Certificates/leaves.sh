# kubeadm's leaf certificates on a master. Source: kubernetes.io "PKI certificates and requirements".
#
# `leaf NAME` sets `file authority usage subject cert key`, and fails for one that this master does not use. `wanted_names`, `store` and
# `reissue` then act on it.
# shellcheck disable=SC2034 # sets variables for the scripts that include it
. Certificates/x509.sh
leaves='apiserver apiserver-kubelet-client apiserver-etcd-client front-proxy-client etcd-server etcd-peer etcd-healthcheck-client
  admin.conf super-admin.conf controller-manager.conf scheduler.conf'
node=$(uname -n | tr '[:upper:]' '[:lower:]')
api_flag() { sed -n "s/^ *- *[\"']*--$1=\([^\"' ]*\).*/\1/p" "$kubernetes/manifests/kube-apiserver.yaml"; }
leaf() {
  file=$pki/$1.crt authority=ca usage=clientAuth
  case $1 in
  apiserver) usage=serverAuth subject=/CN=kube-apiserver ;;
  apiserver-kubelet-client) subject=/O=system:masters/CN=kube-$1 ;;
  apiserver-etcd-client) authority=etcd/ca subject=/CN=kube-$1 ;;
  front-proxy-client) authority=front-proxy-ca subject=/CN=$1 ;;
  etcd-server | etcd-peer) file=$pki/etcd/${1#etcd-}.crt authority=etcd/ca usage=serverAuth,clientAuth subject=/CN=$node ;;
  etcd-healthcheck-client) file=$pki/etcd/${1#etcd-}.crt authority=etcd/ca subject=/CN=kube-$1 ;;
  admin.conf) subject=/O=kubeadm:cluster-admins/CN=kubernetes-admin ;;
  super-admin.conf) subject=/O=system:masters/CN=kubernetes-super-admin ;;
  *) subject=/CN=system:kube-${1%.conf} ;;
  esac
  case " $authorities " in *" $authority "*) ;; *) return 1 ;; esac
  case $1 in
  *.conf)
    file=$kubernetes/$1; [ -e "$file" ] || return 1
    cert=$(embedded "$file" client-certificate); key=$(embedded "$file" client-key) ;;
  *) cert=$(cat "$file" 2>/dev/null); key=$(cat "${file%.crt}.key" 2>/dev/null) ;;
  esac
  return 0
}
keep_subject() { said=$(subject_of "$cert"); subject=${said:-$subject}; }
# [MORE]: the names that it has, or kubeadm's if it cannot be read, and MORE; with commas.
wanted_names() {
  [ "$usage" != clientAuth ] || return 0
  { names_of "$cert" | grep . || {
      printf '%s\n' "DNS:$node" "IP:$(api_flag advertise-address)"
      if [ "$authority" = ca ]; then
        printf 'DNS:kubernetes%s\n' '' .default .default.svc .default.svc.cluster.local
        api_flag service-cluster-ip-range | cut -d/ -f1 | awk -F. -v OFS=. 'NF == 4 { $4++ } NF == 1 { $0 = $0 "1" } { print "IP:" $0 }'
      else printf '%s\n' DNS:localhost IP:127.0.0.1 IP:::1; fi
    }
    [ "$authority" != ca ] || printf '%s\n' "${1-}" | tr , '\n'
  } | grep . | sort -u | paste -sd, -
}
# Runs a command that may change admin.conf; root's copy of it follows.
with_own_copy() {
  copy=/root/.kube/config; cmp -s "$kubernetes/admin.conf" "$copy" || copy=
  "$@" || exit 1
  [ -z "$copy" ] || replace "$copy" <"$kubernetes/admin.conf" || exit 1
}
store() {
  case $file in
  *.conf) with_own_copy embed "$file" client-key "$key"; with_own_copy embed "$file" client-certificate "$1" ;;
  *) printf '%s\n' "$key" | replace "${file%.crt}.key" && printf '%s\n' "$1" | replace "$file" 644 || exit 1 ;;
  esac
}
# [MORE_NAMES]: keeps a key that can be read, so that a running server never sees a certificate without its key.
reissue() {
  public_key "$key" >/dev/null || key=$(new_key)
  keep_subject
  issued=$(request "$key" "$subject" | sign_leaf "$authority" "$usage" "$(wanted_names "${1-}")") || exit 1
  store "$issued"
}
# Makes the master's kubeconfigs trust what ca.crt holds.
embed_authority() {
  for conf in admin super-admin controller-manager scheduler; do
    [ ! -s "$kubernetes/$conf.conf" ] || with_own_copy embed "$kubernetes/$conf.conf" certificate-authority "$(cat "$pki/ca.crt")"
  done
}
# An API server may take a minute to notice a new file. One that does not listen reads it when it starts.
is_served() {
  served=$(timeout 4 openssl s_client -connect "localhost:$(api_flag secure-port)" </dev/null 2>/dev/null | openssl x509 2>/dev/null)
  [ -z "$served" ] || [ "$served" = "$(openssl x509 -in "$pki/apiserver.crt")" ]
}
