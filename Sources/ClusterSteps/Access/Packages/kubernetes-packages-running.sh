# Defines `running_version`, which prints what the kubelet that runs with a process id says of itself.
#
# Its program is asked through `/proc`, for the file of that name may be a newer one. One that an interpreter or a wrapper runs is
# asked by its file, unless that was replaced after the process began.
running_version() {
    said=$(timeout 2 "/proc/$1/exe" --version 2>/dev/null)
    case $said in 'Kubernetes v'*) echo "$said"; return ;; esac
    file=$(tr '\0' '\n' <"/proc/$1/cmdline" 2>/dev/null | grep -m1 '/kubelet$') || { echo "$said"; return; }
    age=$(ps -o etimes= -p "$1" 2>/dev/null | tr -d ' ')
    if [ -n "$age" ] && [ "$(stat -c %Z "$file" 2>/dev/null || date +%s)" -le "$(($(date +%s) - age + 1))" ]; then
        timeout 2 "$file" --version 2>/dev/null
    else
        echo "older than $file"
    fi
}
