# Read-only: the fact `kubernetes.packages`, parsed by KubernetesPackages.
. Basics/time-limit.sh
. Access/Kubernetes/program-version.sh
. Basics/file-reading.sh
. Access/Packages/package-manager.sh
. Access/Packages/plain-binaries.sh
. Access/Packages/kubernetes-packages-running.sh
set_up_packages
find_plain_kubelet

echo '[manager]'; echo "$package_manager"
echo '[packages]'
for name; do
    version=$(version_on_node "$name")
    [ -n "$version" ] || continue
    if is_held "$name"; then hold=held; else hold=free; fi
    echo "$name $version $hold ${plain_kubelet:+$(binary_path "$name")}"
done
echo '[kubeadm]'; program_version kubeadm
echo '[kubelet]'
if [ -n "$plain_kubelet" ]; then limited 10 "$plain_kubelet" --version 2>/dev/null; else program_version kubelet; fi
capture 10 systemctl show -p MainPID --value kubelet
pid=$captured; exe="/proc/${pid:-0}/exe"
echo '[running]'
if find_program kubelet && [ "$exe" -ef "$program_file" ]; then
    program_version kubelet
elif [ "${pid:-0}" != 0 ]; then
    running_version "$pid"
fi
echo '[current]'; [ "${pid:-0}" = 0 ] || case $(readlink "$exe") in *' (deleted)' | '') ;; *) echo yes ;; esac
echo '[released]'; print_file "$package_store/held"
echo '[end]'
