# Read-only: the fact `controlplane.readiness`, parsed by ReadinessProbes. Each value is `COMPONENT=URL`.
. Access/Kubernetes/http-probe.sh
for probe; do
    answers_probe "${probe#*=}" && printf 'passes\t%s\n' "${probe%%=*}" &
done
wait
echo end
