# shellcheck shell=bash
# shellcheck disable=SC2029 # ssh is a function of this file, and its arguments are meant to expand here.
# The machines of the setup page. Source this as the first process of new network, mount and process namespaces, so that everything ends with it:
#
#   . machines.sh REPOSITORY SERVER_FOLDER CLI_FOLDER
#
# Each machine has its own network and mount namespaces, on a bridge with no route out. ssh, scp, apt and systemctl are replaced by the least that the page
# needs. They use the real maintainer script, variables and unit of the package.
[ $$ = 1 ] || { echo 'This script needs its own namespaces.' >&2; exit 1; }
unset http_proxy https_proxy all_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY
lab=$PWD
declare -A holders
count=0

# All machines share /srv. The server's user may lack the right to pass through the folders above the programs.
mount -t tmpfs -o mode=755 tmpfs /srv
mkdir -m 755 /srv/{backups,bin,cli,dotnet,infra,server}
mount --bind -o ro "$1/infra" /srv/infra
mount --bind -o ro "$2" /srv/server
mount --bind -o ro "$3" /srv/cli
mount --bind -o ro "$(dirname "$(realpath "$(command -v dotnet)")")" /srv/dotnet
install -m 644 <(echo "127.0.0.1 localhost $(hostname)") /srv/hosts
mount --bind /srv/hosts /etc/hosts

ip link set lo up
ip link add lan address 02:00:00:00:01:00 type bridge
ip link set lan up
ip addr add 192.0.2.100/24 dev lan
ip addr add 2001:db8::100/64 dev lan nodad

program() { { echo '#!/bin/bash -e'; cat; } >"/srv/bin/$1" && chmod 755 "/srv/bin/$1"; }
program deb-systemd-helper </dev/null
program ostore <<<'exec /srv/dotnet/dotnet /srv/cli/ostore.dll "$@"'
program apt <<'END'
[ -f "${*: -1}" ]
install -D -m 640 /srv/infra/debian/orleansstore.env /etc/orleansstore/orleansstore.env
sh /srv/infra/debian/postinst configure
END
program systemctl <<'END'
[ "$1" != daemon-reload ] || exit 0
[ "$*" = 'enable --now orleansstore' ]
unit() { sed -n "s/^$1=//p" /srv/infra/systemd/orleansstore.service; }
user=$(unit User)
install -d -m 700 -o "$user" -g "$user" "/var/lib/$(unit StateDirectory)" "/var/log/$(unit LogsDirectory)"
cd /
env $(unit Environment) $(grep -v '^#' "$(unit EnvironmentFile)") setpriv --reuid "$user" --regid "$user" --clear-groups \
  /srv/dotnet/dotnet /srv/server/OrleansStore.Silo.dll </dev/null >"$LOG" 2>&1 &
echo $! >/run/orleansstore.pid
END

ssh() {
  local name=${1#root@}
  shift
  nsenter -t "${holders[$name]}" -n -m env -i PATH=/srv/bin:/usr/sbin:/usr/bin:/sbin:/bin LOG="$lab/$name-${holders[$name]}.log" \
    DOTNET_TieredPGO=0 DOTNET_TC_CallCounting=0 DOTNET_EnableDiagnostics=0 sh -c "umask 022; cd /var/lib/home; $*"
}

scp() { ssh "${2%:}" "cat > $1" <"$1"; }

# Points a name at a new, empty machine with an IPv4 and an IPv6 address.
new_machine() {
  local name=$1 n=$((++count)) holder
  unshare -nm sleep infinity &
  holder=$!
  until [ "$(cat /proc/$holder/comm)" = sleep ]; do sleep 0.05; done
  holders[$name]=$holder
  ip link add v$n type veth peer name eth0 netns $holder
  ip link set v$n master lan up
  nsenter -t $holder -n -m bash -e <<END
umask 022
ip addr add 192.0.2.$n/24 dev eth0
ip addr add 2001:db8::$n/64 dev eth0 nodad
ip link set eth0 up
ip link set lo up
mount -t tmpfs -o mode=755 tmpfs /var/lib
mount -t tmpfs -o mode=755 tmpfs /var/log
mount -t tmpfs -o mode=755 tmpfs /run
mkdir /var/lib/{etc,home}
cp -a /etc/{alternatives,ld.so.cache,login.defs,pam.d,security} /var/lib/etc
mount --bind /var/lib/etc /etc
ln -s /srv/hosts /etc/hosts
printf '%s: files\n' passwd group hosts >/etc/nsswitch.conf
echo 'multi on' >/etc/host.conf
echo root:x:0:0::/:/bin/sh >/etc/passwd
echo root:x:0: >/etc/group
END
  printf '%s\n' "$(grep -v " $name\$" /srv/hosts)" "2001:db8::$n $name" "192.0.2.$n $name" >/srv/hosts

  # The servers listen on IPv4, so the test shows something only if IPv6 comes first.
  [[ $(ssh "$name" getent ahosts "$name") = 2001:* ]]
}

# The link goes first, so that the machine falls silent without closing its connections.
lose_machine() {
  local network process
  network=$(readlink "/proc/${holders[$1]}/ns/net")
  ssh "$1" ip link set eth0 down
  for process in /proc/[0-9]*; do
    if [ "$(readlink "$process/ns/net")" = "$network" ]; then kill -9 "${process#/proc/}"; fi
  done
}
