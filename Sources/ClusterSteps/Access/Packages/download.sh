# Defines `download CURL_ARGUMENT…`. Of root's .curlrc, it takes only the lines that say how to reach a server.
download() {
    grep -Es '^[[:space:]]*(-[xUn]|(--)?(proxy[a-z-]*|noproxy|socks[a-z0-9-]*|cacert|capath|cert|key|netrc[a-z-]*))([[:space:]=:]|$)' \
        "${ROLLBOOK_LOGIN_HOME-}/.curlrc" | HOME=${ROLLBOOK_LOGIN_HOME-} curl -q --config - "$@"
}
