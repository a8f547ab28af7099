# Read-only: the fact `node.services`, parsed by ServiceProbe. It takes the values of `probe_services`.
. Access/Kubernetes/service-probing.sh
probe_services "$@"
echo end
