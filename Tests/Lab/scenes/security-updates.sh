# On any host: a security repository has updates of `lab-kernel`, which asks for a reboot if $1 says so, and of the held `lab-held`.
# If $2 is `lab-blocked`, it also has an update of that package, which needs the update of the held one.
rm -rf /srv/security; mkdir -p /srv/security/tree/DEBIAN; cd /srv/security
for name in lab-kernel lab-held $2; do
    for version in 1 2; do
        printf 'Package: %s\nVersion: %s\nArchitecture: all\nMaintainer: lab\nDescription: for tests\n' $name $version >tree/DEBIAN/control
        [ "$name$version" != lab-blocked2 ] || echo 'Depends: lab-held (>= 2)' >>tree/DEBIAN/control
        printf '#!/bin/sh\n[ %s != 2reboot ] || touch /run/reboot-required\n' "$version$1" >tree/DEBIAN/postinst; chmod +x tree/DEBIAN/postinst
        dpkg-deb -Znone -b tree $name$version.deb
    done
    { cat tree/DEBIAN/control; printf 'Filename: %s\nSize: %s\nSHA256: %.64s\n\n' ${name}2.deb "$(wc -c <${name}2.deb)" "$(sha256sum <${name}2.deb)"; } >>Packages
done
printf 'Suite: lab-security\nDate: %s\nSHA256:\n %.64s %s Packages\n' "$(date -uR)" "$(sha256sum <Packages)" "$(wc -c <Packages)" >Release
dpkg -i lab-*1.deb; apt-mark hold lab-held
echo 'deb [trusted=yes] file:/srv/security ./' >/etc/apt/sources.list.d/security.list
