# Restarts what a recovery has noted, and what is down. $2 the folder of kubernetes.
. Components/Certificates/pending-restarts.sh
kubernetes=$2
restart_pending
