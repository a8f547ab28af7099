# Defines `run_kubeadm SECONDS ARGUMENT…`, which passes on kubeadm's input, output and exit code, and `kubeadm_format`.
#
# If kubeadm fails, standard error gets one line: `kubeadm COMMAND: ERROR`. A script can set `kubeadm` to another binary than the
# installed one, and `kubeadm_log` to a file that gets both outputs as they come.
# Sets: kubeadm kubeadm_log
kubeadm=kubeadm
kubeadm_log=

# Reduces kubeadm's output to its failed checks, or else to its error, which can have several lines.
kubeadm_error() {
    awk '
        /^[IW][0-9][0-9][0-9][0-9] |^To see the stack trace|^[ \t]*$/ { next }
        { sub(/^[ \t]+/, ""); last = $0 }
        /\[ERROR/ { checks = checks (checks == "" ? "" : " ") $0 }
        /^error/ { error = $0; more = 3; next }
        more-- > 0 { error = error " " $0 }
        END { print (checks != "" ? checks : error != "" ? error : last) }'
}
run_kubeadm() (
    seconds=$1
    shift
    if [ -n "$kubeadm_log" ]; then
        timeout "$seconds" "$kubeadm" "$@" >"$kubeadm_log" 2>&1
        code=$?
        said=$(cat "$kubeadm_log")
    else
        { said=$(timeout "$seconds" "$kubeadm" "$@" 2>&1 >&3 3>&-); code=$?; } 3>&1
    fi
    [ "$code" != 0 ] || exit 0
    error=$(printf '%s\n' "$said" | kubeadm_error)
    [ "$code" != 124 ] || error="timeout after $seconds s${error:+; its last line: $error}"
    words=$*
    printf '%s\n' "kubeadm ${words%% --*}: ${error:-it ended with $code}${kubeadm_log:+ (the whole output is in $kubeadm_log)}" >&2
    exit "$code"
)
# Prints the `apiVersion` that this kubeadm writes itself.
kubeadm_format() { run_kubeadm 9 config print join-defaults | sed -n '/^apiVersion: *kubeadm/{s/^apiVersion: *//p;q;}' | grep .; }
