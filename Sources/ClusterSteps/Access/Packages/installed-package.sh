# Read-only: the fact `package.state`, parsed by InstalledPackage.
. Access/Packages/package-manager.sh

echo "manager $pm"; echo "version $(installed "$1")"; ! is_held "$1" || echo held; echo end
