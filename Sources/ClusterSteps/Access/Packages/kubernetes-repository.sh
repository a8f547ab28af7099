# Read-only: the fact `kubernetes.repository`, parsed by KubernetesRepository.
. Access/Packages/listed-versions.sh
. Access/Packages/repository-entries.sh

echo '[manager]'; echo "$pm"
echo '[entries]'; [ -z "$pm" ] || entries
echo '[offered]'
listed_kubeadm_versions | sort -u
echo '[end]'
