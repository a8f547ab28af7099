# What an etcd takes from its command line, its environment and its configuration file: the file alone, else flags before variables.
#
#   read_etcd_settings ARGUMENTS ENVIRONMENT ROOT    the first two have a line for each word; ROOT is etcd's `/`, and empty for the host's
#   pick_etcd_setting NAME                           sets `picked`, from the settings that were read last
#
# What the host's shells export has no effect. Settings that cannot be read end the script with code 9.
# Sets: etcd_config_file etcd_settings
. Basics/lines.sh

pick_etcd_setting() { pick "$etcd_settings" "$1="; }
read_etcd_settings() {
    etcd_settings=
    etcd_config_file=
    [ -n "$1$2" ] || return 0
    etcd_settings=$(with_input "$2$eol--$eol$1" settings_of_command) || exit 9

    pick_etcd_setting config-file
    etcd_config_file=$picked
    [ -n "$etcd_config_file" ] || return 0
    etcd_settings=
    [ -r "$3$etcd_config_file" ] || return 0
    etcd_settings=$(settings_of_file "$3$etcd_config_file") || exit 9
}
# Reads the variables, a line `--`, and the arguments, in which it expands variables as systemd does. Prints `NAME=VALUE`.
settings_of_command() {
    awk '
        function flag(word) {
            for (left = 20; left && match(word, /[$][{][A-Za-z0-9_]+[}]/); left--)
                word = substr(word, 1, RSTART - 1) value[substr(word, RSTART + 2, RLENGTH - 3)] substr(word, RSTART + RLENGTH)
            if (word ~ /^--?[a-z]/) {
                sub(/^--?/, "", word); open = ""; if (index(word, "=")) flags[++count] = word; else open = word
            } else if (open != "") { flags[++count] = open "=" word; open = "" }
        }
        $0 == "--" && !behind { behind = 1; next }
        !behind {
            sub(/^[ \t]+/, ""); at = index($0, "="); name = substr($0, 1, at - 1); value[name] = substr($0, at + 1)
            if (sub(/^ETCD_/, "", name)) { gsub(/_/, "-", name); print tolower(name) "=" substr($0, at + 1) }
            next
        }
        /^[$][A-Za-z_][A-Za-z0-9_]*$/ { n = split(value[substr($0, 2)], part); for (i = 1; i <= n; i++) flag(part[i]); next }
        { flag($0) }
        END { for (i = 1; i <= count; i++) print flags[i] }'
}
# FILE: prints `NAME=VALUE`.
settings_of_file() {
    awk '
        /^[^ #]/ { section = $1 }
        /^ / && section != "client-transport-security:" { next }
        { sub(/^ +/, ""); sub(/ +$/, "") }
        match($0, /^[a-z0-9-]+: */) {
            if (seen[$1]++) next; name = $1
            $0 = substr($0, RLENGTH + 1); gsub(/["\047]/, ""); print substr(name, 1, length(name) - 1) "=" $0
        }' "$1"
}
