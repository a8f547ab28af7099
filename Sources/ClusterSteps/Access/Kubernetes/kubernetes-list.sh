# Reads lists of any length from an API server, page by page. All scripts list objects through these functions.
#
# curl or kubectl (`get --raw`) passes the pages on as they come, and awk takes out of them what is wanted. So a host never holds more than a
# page in memory, only a line for each object leaves it, and the time is that of reading: `kubectl get` with a template needs gigabytes
# and eight times as long for 20,000 pods.
#
# `list_objects PATH OBJECTS PROGRAM` prints what an awk program makes of each object. OBJECTS are the paths of the JSON objects that it
# looks into, `status.conditions` for instance, also where they are in an array; all others are passed over. The program defines
# `ended(at)`, which is called at the end of each: `seen["status.phase"]` then has the text, number or word of that place, an array of
# such with a blank before each, and `seen["metadata.labels"]` all labels as `key=value,` if OBJECTS has `metadata.labels=`. `at` is
# empty at the end of the whole object. What an element of an array had is forgotten with it. Texts keep JSON's escapes.
#
# Each list begins with a line that names it, also after a restart of the list; `KubernetesRows` then drops the earlier rows.
#
# `copy_objects PATH VERSION KIND FILE` writes the objects to a file as a `List`, without their `managedFields`.
# Reads: kubectl_timeout
# Sets: json_common json_copier json_objects json_reader page_report request_timeout
. Access/Kubernetes/api-get.sh

# Records end at quotes, so that structure and texts take turns; a quote behind an odd number of backslashes is part of its text.
# `left` is the depth at which a skipped value begins. The change of depth is cached for each piece of structure, since most repeat.
json_common='
    function measure(text,   i, c, sum, least) {
        for (i = 1; i <= length(text); i++) {
            c = substr(text, i, 1)
            if (c ~ /[[{]/) sum++; else if (c ~ /[]}]/ && --sum < least) least = sum
        }
        change[text] = sum + 0; lowest[text] = least + 0
    }
    function finish(token) { print (isWhole ? "next " token : NR ? "part" : "empty") >"/dev/stderr" }'
json_reader='
    function within(key) { return path[depth] == "" ? key : path[depth] "." key }
    function note(text,   name) {
        name = path[depth]
        if (name in maps) text = seen[name] key[depth] "=" text ","
        else if (array[depth]) text = seen[name] " " text
        else name = within(key[depth])
        seen[name] = text; noted[++count] = name
    }
    function enter(bracket,   name) {
        if (!depth) name = "list"
        else if (array[depth]) name = path[depth]
        else if (depth > 1 || key[1] != "items") name = within(key[depth])
        if (bracket == "{" && depth && !array[depth] && !(name in maps)) note("{")
        path[++depth] = name; array[depth] = bracket == "["; first[depth] = count
        if (name in kept) isKey = !array[depth]; else left = depth
    }
    function leave() {
        if (!array[depth]) {
            ended(path[depth])
            if (array[depth - 1]) while (count > first[depth]) delete seen[noted[count--]]
        }
        if (!--depth) isWhole = 1
    }
    BEGIN {
        # Set count to 0 explicitly, because the awk of busybox treats a copy of an unset variable as a string.
        count = 0; RS = "\""; kept["list.metadata"]; kept["list"]; kept[""]
        for (n = split(ENVIRON["json_objects"], o, " "); n; n--) {
            if (sub(/=$/, "", o[n])) maps[o[n]]
            do kept[o[n]]; while (sub(/\.[^.]*$/, "", o[n]))
        }
    }
    isText {
        isCut = /\\$/ && match($0, /\\+$/) && RLENGTH % 2
        if (!left && length(text) < 4096) text = text $0 (isCut ? "\"" : "")
        if (isCut) next
        isText = 0
        if (left) next
        if (isKey) key[depth] = text; else note(text)
        isKey = 0; text = ""; next
    }
    {
        isText = 1
        if ($0 == ":") next
        if (left) {
            if (!($0 in change)) measure($0)
            if (depth + lowest[$0] >= left) { depth += change[$0]; next }
        }
        for (i = 1; i <= length($0); i++) {
            c = substr($0, i, 1)
            if (c == ",") isKey = !left && !array[depth]
            else if (c ~ /[[{]/) { if (left) depth++; else enter(c) }
            else if (c ~ /[]}]/) { if (!left) leave(); else if (--depth < left) left = 0 }
            else if (c ~ /[^: \n]/ && !left) { match(substr($0, i), /^[^],} \n]+/); note(substr($0, i, RLENGTH)); i += RLENGTH - 1 }
        }
    }
    END { finish(seen["list.metadata.continue"]) }'
json_copier='
    BEGIN { RS = "\""; before = page ? "," : "" }
    isText {
        isCut = /\\$/ && match($0, /\\+$/) && RLENGTH % 2
        if (!left && depth > 2 && top == "items") {
            if (depth == 4 && part == "metadata" && $0 == "managedFields") isNamed = !wasCut && !isCut
            if (!isNamed) {
                if (!wasCut) before = before (isNew && $0 !~ /^(apiVersion|kind)$/ ? type : "") "\""
                printf "%s%s\"", before, $0; before = ""; isNew = 0
            }
        }
        wasCut = isCut
        if (isCut) next
        isText = 0
        if (depth == 1) top = $0
        if (depth == 2 && top == "metadata") { if (last == "continue") token = $0; last = $0 }
        if (depth == 3) part = $0
        next
    }
    {
        isText = 1
        if (isNamed) {
            if (/^:\[/) left = depth + 1; else { printf "%s\"managedFields\"", before; before = "" }
            isNamed = 0
        }
        if (!($0 in change)) measure($0)
        if (depth > 2 && depth + lowest[$0] >= (left ? left : 3)) { depth += change[$0]; if (!left) before = before $0; next }
        for (i = 1; i <= length($0); i++) {
            c = substr($0, i, 1); isInside = !left && depth > 1 && top == "items"
            if (c ~ /[[{]/) { depth++; isNew = isInside && depth == 3 }
            else if (c ~ /[]}]/) {
                if (--depth < left) { left = 0; if (substr($0, i + 1, 1) == ",") i++; else sub(/,$/, "", before); continue }
                if (depth == 1 && isInside) { if (hasItems) printf "%s", before; isInside = 0 }
                if (!depth) isWhole = 1
            }
            if (isInside) { before = before c; hasItems = 1 }
        }
    }
    END { finish(token) }'

# CLIENT PATH AWK-ARGUMENT…: sets `page_report` to what the client and awk have said on standard error, and to the client's exit code.
# It fails only for a timeout, or if awk has got nothing, and so has printed nothing.
read_page() {
    local client path
    client=$1
    path=$2
    shift 2
    { page_report=$eol$({ { "$client" "$path"; echo "code $?" >&2; } | LC_ALL=C awk -v OFS='\t' "$@" >&4; } 2>&1); } 4>&1
    case $page_report in
    *"${eol}code 124"*) return 124 ;;
    *"${eol}empty"*) return 1 ;;
    esac
}
# QUERY SIZE FILE AWK-ARGUMENT…: reads the whole list once. FILE is empty for `list_objects`.
read_pages() {
    local query size file token page
    query=$1
    size=$2
    file=$3
    shift 3
    if [ -n "$file" ]; then printf '{"apiVersion":"v1","kind":"List","items":[' >"$file"; else printf 'list\t%s\n' "$query"; fi
    token=
    page=0
    while :; do
        api_get read_page "${query}limit=$size${token:+&continue=$token}" -v page="$page" "$@"
        case $page_report in *"${eol}next "*) ;; *) return 1 ;; esac
        pick "$page_report" 'next '
        token=$picked
        [ -n "$token" ] || return 0
        page=$((page + 1))
        # Print an empty line, so that a reader that waits for output sees progress.
        [ -n "$file" ] || echo
    done
}
# PATH FILE AWK-ARGUMENT…: all pages belong to one revision. If that has expired, or a page is too large for the timeout, the list restarts.
read_list() {
    local query size
    case $1 in *\?*) query="$1&" ;; *) query="$1?" ;; esac
    shift
    size=500
    request_timeout=$kubectl_timeout
    for _ in 1 2 3 4 5; do
        ! read_pages "$query" "$size" "$@" || return 0
        case $page_report in
        *'(Expired)'* | *'(Gone)'*) ;;
        *"${eol}part"*) size=$((size / 10 + 1)) ;;
        *) break ;;
        esac
    done
    explain_failed_list
}
# Prints the reason on standard error, and fails with the client's exit code.
explain_failed_list() {
    local reason
    pick "$page_report" 'code '
    reason=$(printf '%s\n' "$page_report" | grep -Ev '^(code [0-9]*|part|empty)?$')
    [ -z "$reason" ] || printf '%s\n' "$reason" >&2
    case ${picked:-0}:$reason in
    0:* | 1:) echo "the API server's answer ended early" >&2; return 1 ;;
    *) return "$picked" ;;
    esac
}
list_objects() {
    export json_objects="$2"
    read_list "$1" '' "$json_common$json_reader$3"
}
copy_objects() {
    # shellcheck disable=SC2094 # each attempt empties the file, and awk appends to it
    read_list "$1" "$4" -v type="\"apiVersion\":\"$2\",\"kind\":\"$3\"," "$json_common$json_copier" >>"$4" && echo ']}' >>"$4"
}
