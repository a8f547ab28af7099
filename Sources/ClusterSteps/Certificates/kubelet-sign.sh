# $1 node. Only the public key is taken from the request: a node cannot ask for other rights.
. Certificates/x509.sh
sign_leaf ca clientAuth '' -subj "/O=system:nodes/CN=system:node:$1"
