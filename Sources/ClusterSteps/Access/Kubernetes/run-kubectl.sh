# Standard input becomes a pipe: /dev/stdin cannot be opened where sshd passes a socket.
. Access/Kubernetes/kubectl.sh
set_up_kubectl "$1" "$2" "$3" "$4"
shift 4
cat | run_kubectl "$@"
