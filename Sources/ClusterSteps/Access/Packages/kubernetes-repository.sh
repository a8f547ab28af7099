# Read-only: the fact `kubernetes.repository`, parsed by KubernetesRepository.
. Basics/time-limit.sh
. Access/Packages/repository-entries.sh

echo '[manager]'; echo "$pm"
echo '[entries]'; [ -z "$pm" ] || entries
echo '[offered]'
case $pm in
apt-get) limited 20 apt-cache madison kubeadm 2>/dev/null | awk -F'|' '{ print $2 }' ;;
dnf) limited 20 dnf -q --cacheonly "$lenient" "$all" list --showduplicates kubeadm 2>/dev/null | awk '$1 ~ /^kubeadm\./ { print $2 }' ;;
zypper) limited 20 zypper -n --no-refresh se -s --match-exact kubeadm 2>/dev/null |
    awk -F'|' '$2 ~ /kubeadm/ && $3 ~ /package/ { print $4 }' ;;
esac | sed 's/^[[:space:]]*//; s/[[:space:]]*$//; s/^[0-9]*://' | sort -u
echo '[end]'
