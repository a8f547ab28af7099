# `nginx_routing FILE` prints the blocks of a file of nginx, and the statements that say where connections go, one a line.
#
# Other statements are left out, as they may have passwords. Source: nginx's ngx_conf_read_token.
nginx_routing() {
    tr -d '\r' <"$1" | awk '
        function finish(end, words) {
            split(said, words, " ")
            sub("//[^/ ]*@", "//", said)
            sub("[?].*", "", said)
            if (words[1] ~ /^(stream|upstream|server|listen|proxy_pass|include)$/) print said end
            else if (end == " {") print "other {"
            said = ""
        }
        {
            for (i = 1; i <= length($0); i++) {
                c = substr($0, i, 1)
                if (c == "\\") i++
                else if (quote != "") { if (c == quote) quote = ""; else if (c !~ /[;{}#]/) said = said c }
                else if (c == "\"" || c == "\047") quote = c
                else if (c == "#") break
                else if (c == ";") finish(";")
                else if (c == "{") finish(" {")
                else if (c == "}") { said = ""; print "}" }
                else if (said != "" || c !~ /[ \t]/) said = said c
            }
            if (said != "") said = said " "
        }'
}
