# shellcheck shell=sh
# On a host with dnf: advisories for `linux-firmware`, after which dnf asks for a reboot, and for the locked `lab-held`. The update of
# `lab-plain` has no advisory.
rm -rf /srv/security && mkdir -p /srv/security && cd /srv/security || exit 1
echo '<updates>' >/tmp/updateinfo.xml
for name in linux-firmware lab-held lab-plain; do
    for version in 1 2; do
        printf 'Name: %s\nVersion: %s\nRelease: 1\nSummary: s\nLicense: none\nBuildArch: noarch\n%%description\n%%files\n' $name $version >/tmp/spec
        rpmbuild --quiet -bb --define '_rpmdir /srv/security' /tmp/spec
    done
    [ $name = lab-plain ] || cat >>/tmp/updateinfo.xml <<TEXT
<update from="lab" status="final" type="security" version="1"><id>LAB-$name</id><title>$name</title><issued date="2026-01-01 00:00:00"/>
<pkglist><collection><package name="$name" epoch="0" version="2" release="1" arch="noarch"/></collection></pkglist></update>
TEXT
done
echo '</updates>' >>/tmp/updateinfo.xml
createrepo_c --quiet . && modifyrepo_c /tmp/updateinfo.xml repodata
printf '[security]\nname=security\nbaseurl=file:///srv/security\ngpgcheck=0\n' >/etc/yum.repos.d/security.repo
# They must not look newer than the boot.
SOURCE_DATE_EPOCH=1 rpm --install noarch/*-1-1.noarch.rpm
dnf -q -y versionlock add lab-held
