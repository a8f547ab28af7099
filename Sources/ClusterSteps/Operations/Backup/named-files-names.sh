# Shell functions that find the files which a configuration names on a host. The caller decides where to start.
#
# Each line is a class and a path. `t`: archived with all its content, if it exists. `c`: a configuration, archived and searched for further
# names. `f`: possibly a file, archived only if it is a small regular file. `v`: a static pod's hostPath, archived only if it is small,
# because it may be `/` or a folder of backups. A capital letter means that the service needs the file, so its absence is reported.
# Binaries, logs, run-time state and the distribution's own files are never archived.
#
# `names FILE…` prints what configurations name.
#
# The word before a path says what it is for. Paths in a static pod's flags are those of its container: its mounts
# say which files of the host they are. Inside certificates nothing is looked for.
# Reads: kubernetes
# shellcheck disable=SC2120 # without arguments, it reads its input
names() { awk -v pods="$kubernetes/manifests/" '
    function class(word, before) {
        if (word ~ /^[0-9]+$/) word = before
        sub(/:$/, "", word); word = tolower(word)
        if (word ~ /^\/|resolv/) return ""
        if (word ~ /(conf|config|config-?file|kubeconfig|environmentfile|^include|^crt-list|^-f|^-c)$/)
            return word ~ /bootstrap/ ? "c" : "C"
        if (word ~ /^(ca|crt)-base$|^errorfiles$/) return "t"
        if (word ~ /log|pid|state|sock|^file$/) return "f"
        if (word ~ /(file|cert|certificate|key|crt|ca|authority|bundle)$/) return "F"
        return word ~ /^(script|lua-load.*|notify.*|map.*)$/ ? "F" : "f"
    }
    function scan(text,  lax, n, word, i, path, kind) {
        if (text ~ /^[ \t]*[#!]/) return
        sub(/[ \t]#.*/, "", text); lax = FILENAME ~ /[.]toml$/ || text ~ /[-_]header|[$%]/
        gsub(/[][ \t"\047,;(){}=]+/, " ", text); n = split(text, word, " ")
        for (i = 1; i <= n; i++) {
            path = word[i]; kind = sub(/^-\//, "/", path) || lax
            if (path !~ /^\/[^\/]/) continue
            kind = kind ? tolower(class(word[i - 1], word[i - 2])) : class(word[i - 1], word[i - 2])
            if (kind != "") print kind, path
            # No flag names the key of a CA, but no new member can be made without it.
            if (kind != "" && tolower(word[i - 1]) ~ /ca[-_]?file:?$/ && sub(/[.](crt|pem)$/, "", path))
                printf "f %s.key\nf %s-key.pem\n", path, path
        }
    }
    function value(text) { sub(/^[^:]*: */, "", text); gsub(/["\047]|[ \t]+$/, "", text); return text }
    function item() {
        if (name != "" && mount != "") { at[++mounts] = mount; volume[mounts] = name }
        if (name != "" && path != "") folder[name] = path
        name = mount = path = ""
    }
    function finish(  i, m, n, best, inside, text) {
        item()
        for (m = 1; m <= mounts; m++) if (volume[m] in folder) print "v", folder[volume[m]]
        for (i = 1; i <= flags; i++) {
            if (flag[i] ~ /^-/) { scan(text); text = "" }
            n = match(flag[i], /^(-[^=\/]*=)?\//) ? RLENGTH : 0; best = 0
            if (!n) { text = text " " flag[i]; continue }
            inside = substr(flag[i], n)
            for (m = 1; m <= mounts; m++)
                if (volume[m] in folder && index(inside "/", at[m] "/") == 1 && length(at[m]) > length(at[best]))
                    best = m
            if (!best) continue
            text = text " " substr(flag[i], 1, n - 1) folder[volume[best]] substr(inside, length(at[best]) + 1)
        }
        scan(text); mounts = flags = 0; split("", at); split("", volume); split("", folder)
    }
    FNR == 1 { if (pod) finish(); pod = index(FILENAME, pods) == 1; pem = 0 }
    /-----BEGIN/ { pem = 1 }
    pem { if (/-----END/) pem = 0; next }
    !pod { scan($0); next }
    /^ *- / { item() }
    /^ *(- )?name: / && name == "" { name = value($0) }
    /^ *(- )?mountPath: / { mount = value($0) }
    /^ *(- )?path: / && path == "" { path = value($0) }
    /^ *- / && !/^ *- *[A-Za-z]+:/ { sub(/^ *- */, ""); gsub(/["\047]|[ \t]+$/, ""); flag[++flags] = $0 }
    END { if (pod) finish() }' "$@"; }
