# $1 is `create` or `replace`, $2 a path of the API; the object comes on standard input. The answer would repeat a Secret's values.
. Access/Kubernetes/kubectl.sh
set_up_kubectl "$1" "$2" "$3" "$4"
shift 4
cat | run_kubectl "$1" --raw "$2" -f - >/dev/null
