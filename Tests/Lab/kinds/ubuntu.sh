# shellcheck shell=bash
# Like Ubuntu 26.04: sudo-rs, the coreutils in Rust, needrestart in its automatic mode, ufw switched on, and cloud-init.
apt-get -q update
apt-get -qy install needrestart ufw cloud-init
apt-get -qy -t unstable install sudo-rs rust-coreutils

# These are not installed, but on offer.
mkdir -p /srv/packages && cd /srv/packages || exit 1
apt-get -o APT::Sandbox::User=root download containerd haproxy keepalived
dpkg --purge containerd haproxy keepalived
for deb in *.deb; do
    mv "$deb" "${deb%%_*}.deb" && deb=${deb%%_*}.deb
    dpkg-deb --field "$deb"
    printf 'Filename: ./%s\nSize: %s\nSHA256: %.64s\n\n' "$deb" "$(stat -c %s "$deb")" "$(sha256sum "$deb")"
done >Packages
echo 'deb [trusted=yes] file:/srv/packages ./' >/etc/apt/sources.list.d/os.list

ufw allow 22/tcp
sed -i 's/^ENABLED=.*/ENABLED=yes/' /etc/ufw/ufw.conf
# shellcheck disable=SC2016 # this is Perl
echo '$nrconf{restart} = "a";' >/etc/needrestart/conf.d/automatic.conf

ln -sf sudo-rs /usr/bin/sudo
for program in /usr/lib/cargo/bin/coreutils/*; do
    [[ ! -e /usr/bin/${program##*/} ]] || /usr/lib/cargo/bin/coreutils/ln -sf "$program" /usr/bin/
done
cat >/usr/lib/os-release <<'TEXT'
PRETTY_NAME="Debian's packages, like Ubuntu 26.04"
ID=ubuntu
ID_LIKE=debian
VERSION_ID="26.04"
TEXT
