# Read-only: the fact `kubelet.flags`, parsed by KubeletFlags. $1 kubeadm's folder, $2 a kubelet that checks the flags, if it exists.
. Basics/time-limit.sh
. Access/Kubernetes/kubelet-files.sh
. Basics/file-reading.sh
read_kubelet

# Reads the lines of the files, each behind its name. The kubelet treats an underscore as a dash.
flags_in_files() {
    awk 'sub(/^#/, "") { file = $0; next } {
        gsub(/--feature[-_]gates[ \t=]+["\047]?/, "--feature-gates=")
        count = split($0, words, /[ \t\r"\047\\]+/)
        for (i = 1; i <= count; i++) {
            word = words[i]; sub(/^[A-Za-z_=]+=--/, "--", word)
            if (word !~ /^--[a-z]/) continue
            name = substr(word, 3); sub(/=.*/, "", name); gsub(/_/, "-", name)
            if (name ~ /^[a-z0-9-]+$/) print (name == "feature-gates" ? substr(word, 3) : name), file
        }
    }'
}

names_files=yes
found=$(with_kubelet_sources kubelet_lines | flags_in_files)
echo '[flags]'
printf '%s\n' "$found"
echo '[unknown]'
if [ -x "$2" ]; then
    # With --version before it, and no value after it, no flag can make the kubelet start.
    for name in $(printf '%s\n' "$found" | sed 's/[ =].*//' | sort -u); do
        ! limited 10 "$2" --version "--$name" 2>&1 | grep -qF "unknown flag: --$name" || echo "$name"
    done
fi
echo '[dependent]'
find_static_pods
references='configMap|configMapKeyRef|configMapRef|csi|ephemeral|imagePullSecrets|persistentVolumeClaim|resourceClaims|secret'
references="$references|secretKeyRef|secretRef|serviceAccountToken"
grep -lsE "^[^#]*[ {\"](($references)\"?:|serviceAccountName\"?: *[\"']?[a-z0-9])" "${static_pods:-$1/manifests}"/*
echo '[configurations]'
print_configurations() {
    local file
    for file; do
        # kubeadm writes this one from the ConfigMap.
        [ "$file" = /var/lib/kubelet/config.yaml ] || printf '%s %s\n' "$(base64 -w 0 <"$file" | grep . || echo -)" "$file"
    done
}
with_kubelet_files print_configurations
echo '[unpackaged]'
# NAME PATH. What a script starts cannot be known, so only a binary counts.
report_unpackaged() {
    local packaged
    [ "${2##*/}" = "$1" ] && [ -f "/usr/bin/$1" ] && [ "$2" != "/usr/bin/$1" ] || return 0
    resolve_path "/usr/bin/$1"
    packaged=$resolved_path
    resolve_path "$2"
    [ "$resolved_path" != "$packaged" ] || return 0
    ! is_elf "$2" || echo "$2"
}
! find_program kubeadm || report_unpackaged kubeadm "$program_file"
find_kubelet_program
report_unpackaged kubelet "$kubelet_program"
echo '[largest-id]'
for file in "/etc/subuid" "/etc/subgid"; do
    [ ! -s "$file" ] || awk -F: '$1 == "kubelet" && $2 + $3 > 4294967295 { print FILENAME; exit }' "$file"
done
echo '[end]'
