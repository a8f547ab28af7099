# $1 the folder of kubernetes, $2 the component; a component without a manifest does not run here.
. Access/Kubernetes/static-pod.sh
kubernetes=$1; manifest=$1/manifests/$2.yaml
[ -f "$manifest" ] || { echo "no manifest"; exit 0; }
old=$(processes "$2")
relabel "$manifest"
within 180 is_restarted "$2" "$old" || fail "$2 was not restarted within 3 min of the change of its manifest"
