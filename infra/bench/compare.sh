#!/usr/bin/env bash
# Measures OrleansStore and etcd in turn on this machine, and prints the medians of the rounds and their ratios.
#
#   infra/bench/compare.sh [--against etcd|etcd-grpc|orleans|orleans-postgres] [--primary DC|ring] [--connections N] [--seconds S] [--rounds R]
#                          [--value-bytes B] [--keys K] [--buckets N] [--warm-up S] [--silo FOLDER]
#
# Each side runs three processes on loopback, and stays up for all rounds. --silo names a published server; by default it is published now.
# Every write is synced on a majority, and every read is linearizable. Any error ends the run with exit code 1.
#
# etcd (default)    The Orleans engine with default settings, the same with --primary dc1, and etcd. wrk calls dc1 over HTTP with random keys.
#                   h2load calls etcd's leader over gRPC with one key. --primary measures only that placement.
# etcd-grpc         The etcd front of the Orleans engine, and etcd. h2load makes the same gRPC calls to the leader of each, with one key.
# orleans           The embedded engine and the Orleans engine, both with --primary dc1 unless --primary says otherwise.
# orleans-postgres  The same, with a PostgreSQL server for each datacenter of the Orleans engine.
#
# Needs the .NET SDK, wrk and curl; for etcd also the Debian packages etcd-server, etcd-client and nghttp2-client; for PostgreSQL initdb, postgres and psql.
set -euo pipefail

against=etcd connections=64 seconds=4 rounds=5 primary='' bytes=256 keys=100000 buckets=64 warm_up=12 silo=''
while [ $# -gt 0 ]; do
  case $1 in
    --against) against=$2 ;;
    --connections) connections=$2 ;; --seconds) seconds=$2 ;; --rounds) rounds=$2 ;; --primary) primary=$2 ;;
    --value-bytes) bytes=$2 ;; --keys) keys=$2 ;; --buckets) buckets=$2 ;; --warm-up) warm_up=$2 ;; --silo) silo=$2 ;;
    --help | -h) sed -n '2,16s/^# \{0,1\}//p' "$0"; exit 0 ;;
    *) echo "compare.sh: unknown option $1; see --help" >&2; exit 2 ;;
  esac
  shift 2
done
# A side is a program and the placement of its leaders. The last side is the reference of the ratios.
case $against in
  etcd) tools=(etcd etcdctl h2load) sides=("orleans:${primary:-ring}"); [ -n "$primary" ] || sides+=(orleans:dc1); sides+=(etcd:leader) ;;
  etcd-grpc) tools=(etcd etcdctl h2load) sides=(etcd-front:ring etcd:leader) ;;
  orleans) tools=() sides=("embedded:${primary:-dc1}" "orleans:${primary:-dc1}") ;;
  orleans-postgres) tools=(initdb postgres psql setpriv) sides=("embedded:${primary:-dc1}" "orleans-postgres:${primary:-dc1}") ;;
  *) echo "compare.sh: --against is '$against'; see --help" >&2; exit 2 ;;
esac
for tool in wrk curl dotnet "${tools[@]}"; do
  command -v $tool >/dev/null || { echo "compare.sh: $tool is not installed" >&2; exit 2; }
done

root=$(cd "$(dirname "$0")/../.." && pwd)
work=$(mktemp -d)
pids=() servers=()
declare -A pids_of
stop() {
  for pid in "${pids[@]}"; do kill "$pid" 2>/dev/null || true; done
  for pid in "${pids[@]}"; do wait "$pid" 2>/dev/null || true; done
  for pid in "${servers[@]}"; do kill -QUIT "$pid" 2>/dev/null || true; done
  for pid in "${servers[@]}"; do wait "$pid" 2>/dev/null || true; done
}
trap 'stop; rm -rf "$work"' EXIT
publish() { # project, folder: compiled ahead of time, as it is installed
  dotnet publish "$root/$1" -c Release --use-current-runtime --self-contained false -v quiet -o "$work/$2" >"$work/build.log" 2>&1 || { cat "$work/build.log" >&2; exit 2; }
}
[ -n "$silo" ] || { publish silo silo; silo=$work/silo; }
[ "$against" != orleans-postgres ] || publish client/OrleansStore.Cli tool

# wrk's arguments after --: value bytes, keys, first key of a preload.
cat >"$work/store.lua" <<'LUA'
local threads = 0
function setup(thread) thread:set("id", threads); threads = threads + 1 end
function init(args)
  bytes, keys, next = tonumber(args[1]), tonumber(args[2]), tonumber(args[3] or 0) + id
  math.randomseed(os.time() * 31 + id * 7919)
  prepare()
end
function key(n) return string.format("key-%08d", n) end
function any() return math.random(0, keys - 1) end
function following() local n = next; next = (next + 2) % keys; return n end
function prepare() value = string.rep("v", bytes) end
function put(n) return wrk.format("PUT", "/v1/kv/" .. key(n), nil, value) end
function get(n) return wrk.format("GET", "/v1/kv/" .. key(n)) end
LUA
for load in 'preload:put(following())' 'put:put(any())' 'get:get(any())'; do
  { cat "$work/store.lua"; echo "function request() return ${load#*:} end"; } >"$work/${load%%:*}.lua"
done

# The bodies of etcd's gRPC calls. In PutRequest and RangeRequest the key is field 1, and the value is field 2.
byte() { printf "\\$(printf %03o "$1")"; }
varint() { local n=$1; while [ "$n" -ge 128 ]; do byte $((n % 128 + 128)); n=$((n / 128)); done; byte "$n"; }
frame() { local size shift; size=$(wc -c <"$1"); byte 0; for shift in 24 16 8 0; do byte $((size >> shift & 255)); done; cat "$1"; }
{ byte 10; varint 12; printf key-00000000; } >"$work/get.message"
{ cat "$work/get.message"; byte 18; varint "$bytes"; head -c "$bytes" /dev/zero | tr '\0' v; } >"$work/put.message"
for operation in put get; do frame "$work/$operation.message" >"$work/$operation.grpc"; done

# The following functions use the ports ${n}101 to ${n}503 and the folder $work/$n, where n is the number of the side.
start_embedded() {
  local peers=dc1=127.0.0.1:${n}201,dc2=127.0.0.1:${n}202,dc3=127.0.0.1:${n}203 i
  local where=(); [ "$primary" = ring ] || where=(--primary "$primary")
  for i in 1 2 3; do
    "$silo/OrleansStore.Silo" --engine embedded --datacenter dc$i --http 127.0.0.1:${n}10$i --peer 127.0.0.1:${n}20$i --peers $peers \
      --data "$work/$n" --buckets "$buckets" "${where[@]}" >"$work/$n-dc$i.log" 2>&1 &
    pids+=($!)
  done
  for i in 1 2 3; do await "http://127.0.0.1:${n}10$i/health/ready"; done
}

start_orleans() { # further arguments, with {i} for the number of the datacenter
  local where=() i j remotes
  [ "$primary" = ring ] || where=(--primary "$primary")
  for i in 1 2 3; do
    remotes=''
    for j in 1 2 3; do [ $i = $j ] || remotes+=",dc$j=127.0.0.1:${n}40$j"; done
    "$silo/OrleansStore.Silo" --engine orleans --datacenter dc$i --http 127.0.0.1:${n}10$i --silo-port ${n}30$i --gateway-port ${n}40$i --remotes "${remotes#,}" \
      --data "$work/$n" --buckets "$buckets" "${where[@]}" "${@//\{i\}/$i}" >"$work/$n-dc$i.log" 2>&1 &
    pids+=($!)
  done
  for i in 1 2 3; do await "http://127.0.0.1:${n}10$i/health/ready"; done
}

start_etcd-front() {
  start_orleans --etcd "127.0.0.1:${n}37{i}"
  # The first call creates the keyspace.
  ETCDCTL_API=3 etcdctl --endpoints=http://127.0.0.1:${n}371 --command-timeout 30s get key >/dev/null
}

start_orleans-postgres() {
  local as=() i
  # A server refuses to run as root: then another user runs it.
  [ "$(id -u)" != 0 ] || as=(setpriv "--reuid=$(getent passwd postgres >/dev/null && echo postgres || echo nobody)" --clear-groups)
  chmod 755 "$work"
  for i in 1 2 3; do
    mkdir "$work/pg$i"
    [ ${#as[@]} = 0 ] || chown "${as[1]#--reuid=}" "$work/pg$i"
    "${as[@]}" initdb -D "$work/pg$i/data" -U postgres -A trust -E UTF8 --locale=C >"$work/initdb$i.log" 2>&1 || { cat "$work/initdb$i.log" >&2; exit 2; }
    "${as[@]}" postgres -D "$work/pg$i/data" -p ${n}50$i -c listen_addresses=127.0.0.1 -c "unix_socket_directories=$work/pg$i" >"$work/postgres$i.log" 2>&1 &
    servers+=($!)
  done
  for i in 1 2 3; do
    for _ in $(seq 100); do psql -h 127.0.0.1 -p ${n}50$i -U postgres -qc 'SELECT 1' >/dev/null 2>&1 && break; sleep 0.1; done
    "$work/tool/ostore" schema apply --postgres "Host=127.0.0.1;Port=${n}50$i;Database=postgres;Username=postgres" >"$work/schema$i.log" 2>&1 || { cat "$work/schema$i.log" >&2; exit 2; }
  done
  start_orleans --storage postgres --postgres "Host=127.0.0.1;Port=${n}50{i};Database=postgres;Username=postgres"
}

start_etcd() {
  local cluster=m1=http://127.0.0.1:${n}381,m2=http://127.0.0.1:${n}382,m3=http://127.0.0.1:${n}383 i
  for i in 1 2 3; do
    etcd --name m$i --data-dir "$work/m$i" --log-level error --quota-backend-bytes 8589934592 \
      --listen-client-urls http://127.0.0.1:${n}37$i --advertise-client-urls http://127.0.0.1:${n}37$i \
      --listen-peer-urls http://127.0.0.1:${n}38$i --initial-advertise-peer-urls http://127.0.0.1:${n}38$i \
      --initial-cluster $cluster --initial-cluster-state new >"$work/m$i.log" 2>&1 &
    pids+=($!)
  done
  for i in 1 2 3; do await "http://127.0.0.1:${n}37$i/health"; done
}

find_leader() { # of etcd or the etcd front
  ETCDCTL_API=3 etcdctl --endpoints=http://127.0.0.1:${n}371,http://127.0.0.1:${n}372,http://127.0.0.1:${n}373 endpoint status |
    awk -F', ' '$5 == "true" {print $1}'
}

await() {
  local i
  for i in $(seq 150); do curl -sf "$1" >/dev/null && return; sleep 0.2; done
  echo "compare.sh: $1 did not answer" >&2; cat "$work"/*.log >&2; exit 2
}

fail() { echo "compare.sh: $1" >&2; cat "$work/report" >&2; exit 1; }

# The next two functions take an operation, a number of callers and seconds. They print: requests, requests/s, p50 ms, p99 ms.
load_store() { # and the first key of a preload
  wrk -t$(($2 < 2 ? 1 : 2)) -c"$2" -d"$3s" --latency -s "$work/$1.lua" "http://127.0.0.1:${n}101" -- "$bytes" "$keys" "${4:-0}" >"$work/report"
  ! grep -qE 'Non-2xx|Socket errors' "$work/report" || fail "the $1 load of $side had errors:"
  awk 'function ms(text) { return text ~ /us$/ ? text / 1000 : text ~ /ms$/ ? text + 0 : text * 1000 }
    $1 == "50%" {p50 = ms($2)} $1 == "99%" {p99 = ms($2)} $1 == "Requests/sec:" {rate = $2} /requests in/ {count = $1}
    END {print count, rate, p50, p99}' "$work/report"
}

load_etcd() {
  local method=Put count before confirmed streams=1 target
  target=$(find_leader)
  [ "$1" = put ] || method=Range
  # The callers share connections, as those of a gRPC client do.
  [ $(($2 % 16)) != 0 ] || streams=16
  before=$(revision "$target")
  : >"$work/requests"
  h2load -c $(($2 / streams)) -m $streams -D "$3" -d "$work/$1.grpc" -H 'content-type: application/grpc' -H 'te: trailers' --log-file "$work/requests" \
    "$target/etcdserverpb.KV/$method" >"$work/report"
  count=$(awk '$1 == "requests:" {print $8}' "$work/report")
  # A failed gRPC call has the HTTP status 200 too. So each put must have made a revision, and each get must have received a whole response.
  if [ "$1" = put ]; then
    confirmed=$(($(revision "$target") - before))
  else
    confirmed=$(($(sed -n 's/^traffic:.*(\([0-9]*\)) data$/\1/p' "$work/report") / $(response_bytes "$target")))
  fi
  [ "$count" -gt 0 ] && [ "$confirmed" -ge "$count" ] || fail "only $confirmed of the $count calls in the $1 load of $side succeeded:"
  cut -f3 "$work/requests" | sort -n |
    awk -v count="$count" -v seconds="$3" '{us[NR] = $1} END {print count, count / seconds, us[int((NR + 1) / 2)] / 1000, us[int(NR * 0.99 + 0.5)] / 1000}'
}

revision() { # endpoint
  ETCDCTL_API=3 etcdctl --endpoints="$1" get key -w fields | awk '$1 == "\"Revision\"" {print $3}'
}

response_bytes() { # endpoint: the length of the response to a get, with the 5 bytes of its gRPC frame
  echo $((5 + $(ETCDCTL_API=3 etcdctl --endpoints="$1" get key-00000000 -w protobuf | wc -c)))
}

preload() {
  local first=0 result
  while [ $first -lt $((keys + keys / 5)) ]; do
    result=$(load_store preload 64 5 $((first % keys)))
    # The next run starts a little before the key that the slower thread can have reached.
    first=$((first + ${result%% *} * 4 / 5))
  done
}

ticks() { cat $(printf '/proc/%s/stat ' ${pids_of[$side]}) | awk '{sum += $14 + $15} END {print sum}'; }

choose() { # index of a side
  side=${sides[$1]} n=$((15 + $1)) load=load_store
  program=${side%:*} primary=${side#*:}
  [[ $program != etcd* ]] || load=load_etcd
}

# The store compiles its hot code in the background, which takes about half a minute while the load keeps two cores busy.
warm() {
  [ $load = load_etcd ] || preload
  local time=$warm_up
  [ "$program" != etcd ] || time=8
  $load get 64 $((time / 4 + 1)) >/dev/null
  $load put 64 "$time" >/dev/null
}

measure() { # appends lines "operation requests/s p50 p99 us"; the last is the processor time of all three processes per request
  local operation before result
  # Buckets may have fallen asleep while the other sides were measured.
  $load put 64 1 >/dev/null
  for operation in put get; do
    before=$(ticks)
    result=$($load $operation "$connections" "$seconds")
    awk -v operation=$operation -v ticks=$(($(ticks) - before)) -v hertz="$(getconf CLK_TCK)" \
      '{printf "%s %.0f %.3f %.3f %.0f\n", operation, $2, $3, $4, ticks / hertz * 1000000 / $1}' <<<"$result" | tee -a "$work/$side.results" | sed "s/^/  $side /"
  done
}

median() { # side, operation, column
  awk -v operation="$2" -v column="$3" '$1 == operation {print $column}' "$work/$1.results" | sort -n | awk '{v[NR] = $1} END {print v[int((NR + 1) / 2)]}'
}

title() { # side
  local settings="--primary ${1#*:}"
  [ "${1#*:}" != ring ] || settings='default settings'
  case ${1%:*} in
    etcd) echo "etcd $(etcd --version | awk 'NR == 1 {print $3}'), gRPC" ;;
    etcd-front) echo "Orleans engine, etcd front, gRPC" ;;
    embedded) echo "embedded engine, $settings" ;;
    orleans) echo "Orleans engine, $settings" ;;
    orleans-postgres) echo "Orleans engine on PostgreSQL, $settings" ;;
  esac
}

for index in "${!sides[@]}"; do
  choose "$index"
  "start_$program"
  pids_of[$side]=${pids[*]: -3}
  warm
done

for round in $(seq "$rounds"); do
  echo "round $round of $rounds: operation, requests/s, p50 ms, p99 ms, us of processor time"
  for index in "${!sides[@]}"; do
    choose "$index"
    measure
  done
done

echo
layout="$keys keys in $buckets buckets"
[ "$against" != etcd-grpc ] || layout='one key'
echo "$connections callers, $bytes-byte values, $layout, medians of $rounds rounds of $seconds s"
printf '%-4s %-46s %10s %6s %7s %7s %5s\n' '' '' requests/s ratio 'p50 ms' 'p99 ms' us
for operation in put get; do
  for side in "${sides[@]}"; do
    figures=$(for column in 2 3 4 5; do median "$side" $operation $column; done | xargs)
    awk -v operation=$operation -v title="$(title "$side")" -v reference="$(median "${sides[-1]}" $operation 2)" \
      '{printf "%-4s %-46s %10d %6.2f %7.2f %7.2f %5d\n", operation, title, $1, $1 / reference, $2, $3, $4}' <<<"$figures"
  done
done
