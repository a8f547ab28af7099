# Read-only: the fact `host.root`, parsed by RootAccess.
echo '[user]'; id -u
echo '[login]'; echo "${SUDO_USER:-}"
echo '[sudo]'; [ -n "${SUDO_USER:-}" ] && LC_ALL=C COLUMNS=4096 sudo -n -l -U "$SUDO_USER" 2>/dev/null
echo '[capabilities]'; sed -n 's/^CapEff:[[:space:]]*//p' /proc/self/status
echo '[end]'
