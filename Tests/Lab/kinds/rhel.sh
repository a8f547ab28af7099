# shellcheck shell=bash
# Like RHEL: dnf 4 and rpm in place of apt and dpkg, and firewalld. dnf 5 is there for the kind that starts from this one.
apt-get -q update
apt-get -qy install firewalld gpg-agent
apt-get -qy -t unstable install dnf dnf-plugins-core dnf5 rpm createrepo-c runc

# packages/make-rpms makes rpms of these; the libraries that they need stay.
mkdir -p /usr/src/debs && cd /usr/src/debs || exit 1
apt-get -o APT::Sandbox::User=root download containerd/unstable
apt-get -o APT::Sandbox::User=root download containerd haproxy keepalived
dpkg --purge containerd haproxy keepalived
id haproxy || useradd --system haproxy

mkdir -p /usr/lib/debian-tools /etc/rpm /etc/selinux
mv /usr/bin/{apt,apt-*,dpkg,dpkg-*} /usr/lib/debian-tools/
mv /var/lib/dpkg /var/lib/dpkg.unused
# Debian's rpm keeps its database in the home of whoever calls it.
echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros
rpm --initdb
mkdir -p /etc/dnf/{vars,plugins}
# RHEL does not install these. With the first, dnf would offer every package that it has ever seen.
rm /usr/lib/python3/dist-packages/dnf-plugins/{local,system_upgrade}.py /etc/dnf/libdnf5-plugins/local.conf
echo 9 >/etc/dnf/vars/releasever
touch /etc/dnf/plugins/versionlock.list
printf '[main]\nenabled = 1\nlocklist = /etc/dnf/plugins/versionlock.list\n' >/etc/dnf/plugins/versionlock.conf
# The kernel is the machine's, so nothing is enforced.
echo SELINUX=enforcing >/etc/selinux/config
cat >/usr/lib/os-release <<'TEXT'
PRETTY_NAME="Debian's packages, like RHEL 9"
ID=rhel
ID_LIKE=fedora
VERSION_ID="9.6"
TEXT
