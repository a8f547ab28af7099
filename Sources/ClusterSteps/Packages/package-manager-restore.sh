# Holds the packages again that an interrupted script released.
. Packages/package-manager.sh

restore
