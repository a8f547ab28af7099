# Read-only: the fact `kubelet.flags`, parsed by KubeletFlags. $1 kubeadm's folder, $2 a kubelet that checks the flags, if it exists.
property() { timeout 3 systemctl show kubelet --value -p "$1" 2>/dev/null; }

# The lines of a unit that can give the kubelet a flag; ExecStartPre and similar lines have the flags of other commands.
unit_lines() { awk '/^[ \t]*[#;]/ { next } isGoingOn || /^[ \t]*(ExecStart|Environment)[ \t]*=/ { print; isGoingOn = /\\$/ }' "$1"; }

# FILE, with its lines on standard input. The kubelet treats an underscore as a dash.
flags_in() {
    sed -E 's/--feature[-_]gates[[:space:]=]+["'"'"']?/--feature-gates=/g' | tr -s " \t\r\"'\\\\" '\n' | sed -E 's/^[A-Za-z_=]+=--/--/' |
        awk -v file="$1" '/^--[a-z]/ {
            name = substr($0, 3); sub(/=.*/, "", name); gsub(/_/, "-", name)
            if (name ~ /^[a-z0-9-]+$/) print (name == "feature-gates" ? substr($0, 3) : name), file
        }'
}

found=$(
    for unit in $(property FragmentPath) $(property DropInPaths); do
        [ ! -r "$unit" ] || unit_lines "$unit" | flags_in "$unit"
    done
    property EnvironmentFiles | sed 's/ (ignore_errors=[a-z]*)$//' | while IFS= read -r file; do
        [ ! -r "$file" ] || grep -v '^[[:space:]]*[#;]' "$file" | flags_in "$file"
    done
)
echo '[flags]'
printf '%s\n' "$found"
echo '[unknown]'
if [ -x "$2" ]; then
    # With --version before it, and no value after it, no flag can make the kubelet start.
    for name in $(printf '%s\n' "$found" | sed 's/[ =].*//' | sort -u); do
        ! timeout 5 "$2" --version "--$name" 2>&1 | grep -qF "unknown flag: --$name" || echo "$name"
    done
fi
echo '[dependent]'
references='configMap|configMapKeyRef|configMapRef|csi|ephemeral|imagePullSecrets|persistentVolumeClaim|resourceClaims|secret'
references="$references|secretKeyRef|secretRef|serviceAccountToken"
grep -lsE "^[^#]*[ {\"](($references)\"?:|serviceAccountName\"?: *[\"']?[a-z0-9])" "$1"/manifests/*
echo '[end]'
