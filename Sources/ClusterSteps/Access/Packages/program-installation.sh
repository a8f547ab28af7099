# Defines `install_programs NAME…`, which installs these binaries if they are missing, from the host's own repositories.
# Reads: package_manager
# shellcheck disable=SC2086 # lists are split into words on purpose
. Access/Packages/package-manager.sh
install_programs() {
    local missing program
    missing=
    for program; do
        command -v "$program" >/dev/null || case $package_manager:$program in
        apt-get:ping) missing="$missing iputils-ping" ;;
        *:ping) missing="$missing iputils" ;;
        dnf:containerd) missing="$missing containerd.io" ;;
        *) missing="$missing $program" ;;
        esac
    done
    [ -n "$missing" ] || return 0
    case $package_manager in
    apt-get)
        apt-get -q update
        apt-get -o DPkg::Lock::Timeout=300 -o Dpkg::Options::=--force-confold -yq \
            --no-remove --no-install-recommends install $missing
        ;;
    dnf) dnf -y install $missing ;;
    zypper) zypper -n install --no-recommends $missing ;;
    esac
}
