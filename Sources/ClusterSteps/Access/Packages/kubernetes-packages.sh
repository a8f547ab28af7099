# Read-only: the fact `kubernetes.packages`, parsed by KubernetesPackages.
# shellcheck disable=SC2005 # lists are split into words on purpose
. Basics/time-limit.sh
. Access/Packages/package-manager.sh
. Access/Packages/plain-binaries.sh
. Access/Packages/kubernetes-packages-running.sh

echo '[manager]'; echo "$pm"
echo '[packages]'; for n in "$@"; do
    v=$(installed "$n"); [ -z "$v" ] || echo "$n $v $(is_held "$n" && echo held || echo free) $(binary_path "$n")"
done
echo '[kubeadm]'; limited 10 kubeadm version -o short 2>/dev/null
echo '[kubelet]'; limited 10 "${plain_kubelet:-kubelet}" --version 2>/dev/null
pid=$(limited 10 systemctl show -p MainPID --value kubelet 2>/dev/null); exe="/proc/${pid:-0}/exe"
echo '[running]'; [ "${pid:-0}" = 0 ] || running_version "$pid"
echo '[current]'; [ "${pid:-0}" = 0 ] || case $(readlink "$exe") in *' (deleted)' | '') ;; *) echo yes ;; esac
echo '[released]'; echo "$(cat "$store/held" 2>/dev/null)"
echo '[end]'
