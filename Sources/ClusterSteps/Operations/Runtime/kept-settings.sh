# Preserves the settings that a containerd package would change besides its binaries.
#
#   keep_settings FOLDER        notes them
#   put_settings_back FOLDER    after an installation
#   forget_limit FOLDER         after a rollback, when the old unit has the limit itself again
# Reads: containerd_config containerd_package
# Sets: limit_file
. Basics/file-writing.sh
. Basics/packaged-file.sh
. Operations/Runtime/containerd-unit.sh
limit_file="/etc/systemd/system/containerd.service.d/50-rollbook-open-files.conf"

# Containers inherit this limit. The 1.x unit has no limit, and the 2.x unit leaves systemd's 1024, with which proxies and databases fail.
open_files() {
    printf '%s:%s\n' "$(systemctl show --property=LimitNOFILESoft --value containerd)" \
        "$(systemctl show --property=LimitNOFILE --value containerd)"
}
keep_settings() {
    open_files | replace "$1/open-files" || return 1
    if [ -e "$containerd_config" ]; then replace "$1/config.toml" <"$containerd_config" || [ ! -s "$containerd_config" ]; else echo none | replace "$1/no-config"; fi
}
# An installation replaces an unmodified file. A modified file was edited by an operator, perhaps just now, so it stays.
put_settings_back() {
    if is_packaged_file "$containerd_config" "$containerd_package" && [ -e "$1/no-config" ]; then
        rm -- "$containerd_config" || return 1
    elif is_packaged_file "$containerd_config" "$containerd_package" && [ -e "$1/config.toml" ] && ! cmp -s "$1/config.toml" "$containerd_config"; then
        replace "$containerd_config" <"$1/config.toml" || return 1
    fi
    systemctl daemon-reload || return 1
    [ "$(open_files)" != "$(cat "$1/open-files")" ] || return 0
    echo yes | replace "$1/wrote-limit" &&
        printf '%s\n' '# Kept by runtime-upgrade: the limit that containers had before.' '[Service]' "LimitNOFILE=$(cat "$1/open-files")" |
        replace "$limit_file" 644 && systemctl daemon-reload
}
forget_limit() { [ ! -e "$1/wrote-limit" ] || rm -f -- "$limit_file"; }
