# Read-only: the fact `certificates.state`, parsed by PKIState. Times are not judged here: the host's clock may be wrong.
. Certificates/leaves.sh
row() { # NAME FILE AUTHORITY CERTIFICATE KEY
  times=$(validity_of "$4"); state=sound
  if [ -z "$times" ]; then state=unreadable times='0 0'
  elif [ "$1" = "$3" ] && [ ! -e "$pki/$1.key" ]; then state=external
  elif ! fits "$4" "$5"; then state=mismatched
  elif [ "$1" != "$3" ] && ! verify "$4" "$pki/$3.crt" -no_check_time >/dev/null; then state=foreign
  else case $2 in *.conf)
    trust=$(embedded "$2" certificate-authority); [ -z "$trust" ] || [ "$trust" = "$(cat "$pki/ca.crt")" ] || state=distrusting ;;
  esac; fi
  echo "$1 $3 $state $times $2"
}
echo '[certificates]'
for name in $authorities; do row "$name" "$pki/$name.crt" "$name" "$(cat "$pki/$name.crt")" "$(cat "$pki/$name.key")"; done 2>/dev/null
[ "$authorities" = ca ] || for name in $leaves; do ! leaf "$name" || row "$name" "$file" "$authority" "$cert" "$key"; done
conf=$kubernetes/kubelet.conf; cert=$(embedded "$conf" client-certificate); key=$(embedded "$conf" client-key)
[ -n "$cert" ] || { cert=$(cat "$kubelet_pem" 2>/dev/null); key=$cert; }
[ ! -e "$conf" ] || row kubelet "$conf" ca "$cert" "$key"
echo '[intermediate]'
for name in $authorities; do
  own=$(openssl x509 -in "$pki/$name.crt" 2>/dev/null) || continue
  [ "$(x509 "$own" -noout -issuer_hash)" = "$(x509 "$own" -noout -subject_hash)" ] || echo "$name"
done
echo '[node]'; subject_of "$cert" | sed -n 's/.*CN=system:node:\([^/]*\).*/\1/p'; echo "$node"
echo '[names]'; names_of "$(cat "$pki/apiserver.crt" 2>/dev/null)" | cut -d: -f2-
echo '[endpoint]'; sed -n 's#^ *server: *https://##p' "$kubernetes/admin.conf" 2>/dev/null | sed 's/:[0-9]*$//' | tr -d '[]'
echo '[pending]'; cat /var/lib/rollbook-host/certificates/restart 2>/dev/null
echo '[end]'
