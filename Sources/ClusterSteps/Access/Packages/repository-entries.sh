# Scripts that find and rewrite the entry of Kubernetes' package repository, whatever its file is called.
#
# Formats: sources.list(5) in both styles, `.repo` files of dnf.conf(5) and zypper.
#
# Defines `repository_entries`, which prints `FILE URL MINOR KEY ID SUITE` for every enabled entry of Kubernetes (`-` for what there is not),
# `with_changed_entry FILE URL NEW [SUITE NEW]`, which prints the file with that entry changed, and `changed_entry_alone`, which prints only that entry.
# SUITE is the suite or component of apt that names the minor version.
#
# An entry counts if its address or file name mentions Kubernetes, or else if the package manager has kubeadm from it. A mirror's
# address is kept; only the `1.31` in its path changes. Add-on repositories are ignored (CRI-O's has the same host and its own
# `v1.31`), and so are the repositories that were frozen in 2023.
# Reads: dnf_without_excludes package_manager
# Sets: entry_awk entry_kind minor_awk time_limit
# shellcheck disable=SC2013,SC2086 # lists are split into words on purpose
. Basics/time-limit.sh
. Access/Packages/package-queries.sh

time_limit=
# RepositoryURL has the same rule. The name of the server is left out, since an IP address or a password can look like a version.
minor_awk='
    function server(u) { return match(u, /^[a-z+]*:\/\/[^\/]*/) ? RLENGTH : 0 }
    function minor_at(t) { return match(" " t " ", /[^0-9.]1\.[0-9][0-9]([^0-9.]|\.[^0-9])/) ? RSTART + 2 : 0 }
    function minor(u,   i) { u = substr(u, server(u) + 1); i = minor_at(u); return i ? substr(u, i, 2) + 0 : "-" }
    function moved(u, to,   i, done) {
        done = substr(u, 1, server(u)); u = substr(u, length(done) + 1)
        while ((i = minor_at(u))) { done = done substr(u, 1, i - 1) to; u = substr(u, i + 2) }
        return done u
    }
'
entry_awk=$minor_awk'
    function bare(u) { sub(/^[a-z+]*:\/*([^\/]*@)?/, "", u); sub(/\/*$/, "", u); return u }
    function ours(u, m,   i, count, source) {
        if (u ~ /addons:|cri-?o([^a-z]|$)|apt\.kubernetes\.io|packages\.cloud\.google\.com/) return 0
        count = split(sources, source, " ")
        for (i = 1; i <= count; i++) if (source[i] == id || bare(source[i]) == bare(u)) return 1
        if (count) return 0
        return u ~ /pkgs\.k8s\.io|core:\/(stable|prerelease):|kubernetes|k8s/ || ((f " " id " " suite) ~ /kube|k8s/ && m != "-")
    }
    function tell(u,   m) {
        m = minor(u); if (m == "-") m = minor(suite)
        if (ours(u, m)) print f, u, m, key, id, suite
    }
    function note_suite(first,   i) { for (i = first; i <= NF && $i !~ /^#/; i++) if (minor($i) != "-") suite = $i }
    function swap(text, from, to,   i) {
        i = index(text, from); return i ? substr(text, 1, i - 1) to substr(text, i + length(from)) : text
    }
    function changed(l,   i) {
        if (kind == "list") { i = index(l, old); return substr(l, 1, i - 1) new swap(substr(l, i + length(old)), old_suite, new_suite) }
        if (tolower(l) ~ /^[ \t]*(baseurl|gpgkey|uris)[ \t]*[=:]/) return swap(l, old, new)
        return tolower(l) ~ /^(suites|components):/ ? swap(l, old_suite, new_suite) : l
    }
    function flush(   i, is_meant) {
        for (i = 1; on && i <= urls; i++) {
            if (mode == "tell") tell(url[i])
            if (url[i] == old && suite == old_suite) is_meant = 1
        }
        for (i = 1; mode != "tell" && i <= n; i++) {
            if (is_meant) print changed(line[i]); else if (mode == "rewrite") print line[i]
        }
        n = urls = 0; on = 1; key = id = suite = "-"
    }
    BEGIN { flush() }
    kind == "repo" && /^[ \t]*\[/ { flush(); id = $0; gsub(/[][ \t]/, "", id) }
    { line[++n] = $0; l = $0 }
    kind == "list" {
        if ($1 == "deb") {
            i = 2
            if ($2 ~ /^\[/) { while (i < NF && $i !~ /\]$/) i++; i++ }
            if (match(l, /signed-by=[^] ,]+/)) key = substr(l, RSTART + 10, RLENGTH - 10)
            url[++urls] = $i
            note_suite(i + 1)
        }
        flush()
    }
    kind == "repo" {
        sub(/[ \t]*=[ \t]*/, "=", l)
        if (l ~ /^enabled=(0|false|no)/) on = 0
        sub(/[ \t,].*/, "", l)
        if (l ~ /^baseurl=./) url[++urls] = substr(l, 9)
        if (l ~ /^gpgkey=./) key = substr(l, 8)
    }
    kind == "sources" {
        if (tolower($1) == "enabled:" && tolower($2) == "no") on = 0
        if (tolower($1) == "uris:") for (i = 2; i <= NF; i++) url[++urls] = $i
        if (tolower($1) ~ /^(suites|components):$/) note_suite(2)
        if (tolower($1) == "signed-by:" && $2 ~ /^\//) key = $2
        if ($0 ~ /^[ \t]*$/) flush()
    }
    END { flush() }
'
# FILE: sets `entry_kind`.
find_entry_kind() { case $1 in *.repo) entry_kind=repo ;; *.sources) entry_kind=sources ;; *) entry_kind=list ;; esac; }
# SOURCES: the addresses or ids that count, whatever they are called; empty to choose by name.
entries_among() {
    local sources file
    sources=$1
    case $package_manager in
    apt-get) set -- "/etc/apt/sources.list" "/etc/apt/sources.list.d/"*.list "/etc/apt/sources.list.d/"*.sources ;;
    dnf) set -- "/etc/yum.repos.d/"*.repo ;;
    *) set -- "/etc/zypp/repos.d/"*.repo ;;
    esac
    for file; do
        [ -r "$file" ] || continue
        find_entry_kind "$file"
        awk -v f="$file" -v kind="$entry_kind" -v mode=tell -v sources="$sources" "$entry_awk" "$file"
    done
}
sources_of_kubeadm() {
    case $package_manager in
    apt-get) limited 20 apt-cache madison kubeadm | awk -F'|' '{ split($3, word, " "); print word[1] }' ;;
    dnf) limited 20 dnf -q --cacheonly "$dnf_without_excludes" repoquery --installed --qf '%{from_repo}\n' kubeadm ;;
    esac 2>/dev/null | sort -u | tr '\n' ' '
}
# Of two entries for one minor version, callers use the first.
repository_entries() {
    local named_entries
    named_entries=$(entries_among '')
    if [ -n "$named_entries" ] && with_lines "$named_entries" have_distinct_minors; then
        printf '%s\n' "$named_entries"
    else
        with_lines "$(entries_among "$(sources_of_kubeadm)")$eol$named_entries" once_each
    fi
}
# ENTRY…
have_distinct_minors() {
    local minors rest
    minors=' '
    for rest; do
        rest=${rest#* * }
        case $minors in *" ${rest%% *} "*) return 1 ;; esac
        minors="$minors${rest%% *} "
    done
}
edited_entry() {
    find_entry_kind "$2"
    awk -v kind="$entry_kind" -v mode="$1" -v old="$3" -v new="$4" -v old_suite="${5:--}" -v new_suite="${6:--}" "$entry_awk" "$2"
}
with_changed_entry() { edited_entry rewrite "$@"; }
changed_entry_alone() { edited_entry alone "$@"; }
# TEXT MINOR
of_minor() { with_input "$1" awk -v to="$2" "$minor_awk"'{ print moved($0, to) }'; }
# FILE ID OPTIONS
refresh_entry() {
    local key
    case $package_manager in
    apt-get) $time_limit apt-get $3 -q update -o Dir::Etc::sourcelist="$1" -o Dir::Etc::sourceparts=- -o APT::Get::List-Cleanup=0 \
        -o APT::Update::Error-Mode=any -o DPkg::Lock::Timeout=120 ;;
    dnf) $time_limit dnf -y $3 --disablerepo='*' --enablerepo="$2" '--setopt=*.skip_if_unavailable=false' makecache --refresh ;;
    zypper)
        # A key that zypper accepts goes into rpm's database, so a caller that only looks does without keys.
        case $3 in *--no-gpg-checks*) $time_limit zypper -n $3 refresh "$2"; return ;; esac
        # Over plain HTTP, an attacker on the network could supply the key, so only a key from a file on the host is imported.
        if grep -Eq '^[ \t]*baseurl[ \t]*=[ \t]*http:' "$1"; then
            for key in $(sed -n 's#^[ \t]*gpgkey[ \t]*=[ \t]*file://##p' "$1"); do rpm --import "$key"; done
            zypper -n $3 refresh "$2"
        else zypper -n $3 --gpg-auto-import-keys refresh "$2"; fi ;;
    esac
}
# MINOR: prints the entry that is nearest to it.
nearest_entry() {
    with_input "$(repository_entries)" awk -v m="$1" '!NF { next }
        $3 == "-" { if (plain == "") plain = $0; next }
        $3 + 0 <= m + 0 { if (low == "" || $3 + 0 > l) { low = $0; l = $3 + 0 }; next }
        { if (high == "" || $3 + 0 < h) { high = $0; h = $3 + 0 } }
        END { b = low != "" ? low : high != "" ? high : plain; if (b != "") print b }'
}
