# Installs the given binaries if they are missing.
. Access/Packages/program-installation.sh
set_up_packages
install_programs "$@"
