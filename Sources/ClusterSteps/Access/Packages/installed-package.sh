# Read-only: the fact `package.state`, parsed by InstalledPackage.
. Access/Packages/package-manager.sh
set_up_packages

echo "manager $package_manager"; echo "version $(installed_version "$1")"; ! is_held "$1" || echo held; echo end
