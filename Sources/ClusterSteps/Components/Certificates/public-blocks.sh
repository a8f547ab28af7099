# Sets `public_blocks` to an awk function, `is_public(line)`, which accepts only the lines of the certificates in a PEM text.
#
# The same file may have a private key, which must stay on its host. A block ends at any line that is not base64, so a certificate
# that has lost its last line does not take the key along. Set `isInside` to 0 before each text. Like OpenSSL, it accepts a
# byte order mark, but no indented first line.
# Sets: public_blocks
public_blocks='
    function is_public(line,   wasInside) {
        if (line ~ /^(\357\273\277)?-----BEGIN (X509 |TRUSTED )?CERTIFICATE-----[ \t\r]*$/) return isInside = 1
        if (line ~ /^[A-Za-z0-9+\/= \t\r]*$/) return isInside
        wasInside = isInside
        isInside = 0
        return wasInside && line ~ /^-----END (X509 |TRUSTED )?CERTIFICATE-----[ \t\r]*$/
    }'
