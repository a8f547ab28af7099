# Standard input becomes a pipe: /dev/stdin cannot be opened where sshd passes a socket.
. Access/Kubernetes/kubectl.sh
cat | K "$@"
