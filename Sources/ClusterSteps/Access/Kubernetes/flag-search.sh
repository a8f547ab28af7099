# Defines `list_flags MANIFEST…`, which prints `MANIFEST<tab>--NAME=VALUE` for each flag.
#
# dash reads a file with one system call for each byte. From 1 KB on, that costs more than a process.
list_flags() {
    awk '
        FNR == 1 { before = "" }
        /^ *#/ { next }
        !/^ *- +[^ ]/ { before = ""; next }
        {
            item = $0
            sub(/^ *- +/, "", item)
            sub(/[ \t]#.*/, "", item)
            sub(/[ \t\r]+$/, "", item)
            gsub(/["\047]/, "", item)
            # The value of a flag may also be the next item of the list.
            flag = (item ~ /^-/) ? item : before "=" item
            before = index(item, "=") ? "" : item
            if (flag ~ /^--[a-z0-9-]+=/) print FILENAME "\t" flag
        }' "$@" </dev/null
}
