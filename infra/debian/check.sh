#!/usr/bin/env bash
# Boots a throwaway copy of a Debian root with systemd-nspawn, and there installs, runs, upgrades, removes and purges the package.
#
#   infra/release.sh artifacts/release
#   debootstrap --variant=minbase --include=systemd,dbus,libssl3,libstdc++6,tzdata,curl bookworm /var/tmp/bookworm
#   infra/debian/check.sh artifacts/release /var/tmp/bookworm
#
# It needs root, and Debian's debootstrap and systemd-container. The container has no network but loopback.
set -euo pipefail

boot() { # release, root
  copy=$(mktemp -d)
  trap 'rm -rf "$copy"' EXIT
  cp -a "$2" "$copy/debian"
  cp "$1"/orleansstore_*_"$(dpkg --print-architecture)".deb "$copy/debian/orleansstore.deb"
  cp "$0" "$copy/debian/check.sh"
  timeout 900 systemd-nspawn --quiet --directory "$copy/debian" --private-network --register no --keep-unit --console read-only --boot \
    systemd.run='"/check.sh --inside"' systemd.run_success_action=exit systemd.run_failure_action=exit systemd.show_status=no
  [ -e "$copy/debian/passed" ]
  echo 'The package works.'
}

state() { systemctl show --value --property "$1" orleansstore; }

# These are the commands of infra/docs/operate/deployment.md.
check_installation() {
  dpkg --install /orleansstore.deb
  [ "$(state ActiveState) $(state UnitFileState)" = 'inactive disabled' ]
  [ "$(stat --format '%U:%G %a' /etc/orleansstore)" = 'root:orleansstore 750' ]
  ostore init store --datacenter dc1=127.0.0.1 --backup-target main=file:/mnt/backups
  install -m 600 -o orleansstore -g orleansstore store/dc1/* /etc/orleansstore && rm -r store/dc1
  install -d -o orleansstore -g orleansstore /mnt/backups
  systemd-run --pipe --uid orleansstore -E ORLEANSSTORE__DATA=/var/lib/orleansstore -p EnvironmentFile=/etc/orleansstore/orleansstore.env \
    /opt/orleansstore/ostore-server --check
  systemctl enable --now orleansstore

  # shellcheck source=/dev/null
  . store/admin/env
  ostore put greeting hello --timeout 60s
  [ "$(stat --format %U "/proc/$(state MainPID)")" = orleansstore ]
  [ -n "$(ls /var/lib/orleansstore)" ]
  [ -e /var/log/orleansstore/audit.log ]
  [ -z "$(find /var/lib/orleansstore /var/log/orleansstore ! -user orleansstore)" ]

  # The unit forbids writes to the backup folder until a drop-in allows them.
  [[ $(journalctl --unit orleansstore) == *ReadWritePaths=* ]]
  mkdir /etc/systemd/system/orleansstore.service.d
  printf '[Service]\nReadWritePaths=/mnt/backups\n' >/etc/systemd/system/orleansstore.service.d/override.conf
  systemctl daemon-reload
  systemctl restart orleansstore
  [ "$(ostore get greeting --timeout 60s)" = hello ]
  ostore backup verify "$(ostore backup create --timeout 60s)" --from /mnt/backups --backup-key-file store/authority/backup.key
}

check_upgrade() {
  local before
  before=$(state MainPID)
  printf '#!/bin/sh\nexit 101\n' | install /dev/stdin /usr/sbin/policy-rc.d
  dpkg --install /orleansstore.deb
  [ "$(state MainPID)" = "$before" ]
  rm /usr/sbin/policy-rc.d
  dpkg --install /orleansstore.deb
  [ "$(state MainPID)" != "$before" ]
  [ "$(ostore get greeting --timeout 60s)" = hello ]
}

check_removal() {
  dpkg --remove orleansstore
  [ "$(state ActiveState)" = inactive ]
  dpkg --install /orleansstore.deb
  [ "$(state UnitFileState)" = enabled ]
  dpkg --purge orleansstore
  [ ! -L /etc/systemd/system/multi-user.target.wants/orleansstore.service ]

  # A purge keeps the data and the keys.
  dpkg --install /orleansstore.deb
  systemctl start orleansstore
  [ "$(ostore get greeting --timeout 60s)" = hello ]
}

if [ "$*" = --inside ] && [ "$0" = /check.sh ]; then
  trap '[ -e /passed ] || journalctl --unit orleansstore --lines 40 --no-pager' EXIT
  cd /root
  systemctl start dbus
  set -x
  check_installation
  check_upgrade
  check_removal
  touch /passed
elif [ $# -eq 2 ] && [ -d "$1" ] && [ -d "$2" ]; then
  boot "$1" "$2"
else
  sed -n '2,/^set /s/^# \?//p' "$0" >&2
  exit 2
fi
