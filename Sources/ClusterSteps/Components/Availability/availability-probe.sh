# Read-only: the fact `availability.means`, parsed by AvailabilityProbe.
[ -r "$1/admin.conf" ] || { echo "there is no $1/admin.conf"; exit 0; }
grep -q 'client-key-data:' "$1/admin.conf" || { echo "$1/admin.conf holds no client key"; exit 0; }
for program in curl base64 systemd-run awk flock; do
    command -v "$program" >/dev/null 2>&1 || { echo "there is no $program"; exit 0; }
done
echo well
