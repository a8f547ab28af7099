# Read-only: the fact `kubernetes.repository`, parsed by KubernetesRepository.
. Access/Packages/listed-versions.sh
. Access/Packages/repository-entries.sh
find_package_manager

echo '[manager]'; echo "$package_manager"
echo '[entries]'; [ -z "$package_manager" ] || repository_entries
echo '[offered]'
listed_kubeadm_versions | sort -u
echo '[end]'
