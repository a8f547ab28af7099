# $1 the folder of kubernetes, $2 the component.
. Access/Kubernetes/static-pod.sh
kubernetes=$1; manifest=$1/manifests/$2.yaml
[ -f "$manifest" ] || fail "there is no $manifest"
old=$(processes "$2") || exit
relabel "$manifest"
within 180 is_restarted "$2" "$old" || fail "$2 was not restarted within 3 min of the change of its manifest"
