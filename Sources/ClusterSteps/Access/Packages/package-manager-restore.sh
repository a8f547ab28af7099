# Holds the packages again that an interrupted script released.
. Access/Packages/package-manager.sh
set_up_packages

restore_holds
