# Defines `running_version`, which prints the version that the running kubelet with a given process id reports.
#
# The binary is run through `/proc`, because the file on disk may be newer. If an interpreter or a wrapper runs the kubelet, the file is run
# instead, unless it was replaced after the process started.
# Reads: date
. Basics/time-limit.sh
running_version() {
    local said file age
    said=$(limited 10 "/proc/$1/exe" --version 2>/dev/null)
    case $said in 'Kubernetes v'*) echo "$said"; return ;; esac
    file=$(tr '\0' '\n' <"/proc/$1/cmdline" 2>/dev/null | grep -m1 '/kubelet$') || { echo "$said"; return; }
    age=$(ps -o etimes= -p "$1" 2>/dev/null | tr -d ' ')
    if [ -n "$age" ] && [ "$(stat -c %Z "$file" 2>/dev/null || date +%s)" -le "$(($(date +%s) - age + 1))" ]; then
        limited 10 "$file" --version 2>/dev/null
    else
        echo "older than $file"
    fi
}
