# Read-only: the fact `controlplane.liveness`, parsed by LivenessProbes. Each value is `COMPONENT=URL`.
. Access/Kubernetes/liveness-probe.sh
for probe; do
    is_live "${probe#*=}" && printf 'passes\t%s\n' "${probe%%=*}" &
done
wait
echo end
