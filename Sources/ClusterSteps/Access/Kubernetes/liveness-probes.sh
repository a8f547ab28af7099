# Read-only: the fact `controlplane.liveness`, parsed by LivenessProbes. Each value is `COMPONENT=URL`.
for probe; do
    curl -q -gsfk --noproxy '*' -m 3 -o /dev/null --url "${probe#*=}" && printf 'passes\t%s\n' "${probe%%=*}" &
done
wait
echo end
