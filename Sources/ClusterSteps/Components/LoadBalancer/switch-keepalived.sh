# $1 start or stop, $2 the file that says that a run stopped it.
if [ "$1" = stop ]; then
    echo stopped >"$2" && systemctl stop keepalived
else
    systemctl start keepalived && rm -f -- "$2"
fi
