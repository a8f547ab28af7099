# Ends a renewal on this host.
. Components/Certificates/renewal-folder.sh
finish_renewal
