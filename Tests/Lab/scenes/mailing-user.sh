# shellcheck shell=sh
# The user `hourly` gets the copy of Rollbook, and a notification that needs a setgid program, as Postfix's sendmail does.
useradd --create-home hourly
chmod -R a+rX /opt/rollbook
chmod a+x /opt/rollbook/program
install -d -g mail -m 0730 /opt/rollbook/maildrop
install -g mail -m 2755 /usr/bin/tee /opt/rollbook/postdrop
sed -i '1i notify: { commands: [{ command: [/opt/rollbook/postdrop, -a, /opt/rollbook/maildrop/queue] }] }' \
    /etc/rollbook/inventory/lab.yaml
chown -R hourly /etc/rollbook
