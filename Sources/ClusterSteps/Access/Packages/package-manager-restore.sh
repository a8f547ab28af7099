# Holds the packages again that an interrupted script released.
. Access/Packages/package-manager.sh

restore
