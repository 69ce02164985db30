#!/usr/bin/env bash
# Moves money between accounts in OrleansStore and in PostgreSQL, in turn, in the same minutes on the same machine, and prints both.
#
#   infra/bench/transfers.sh [--accounts N,N] [--connections N] [--seconds S] [--warm-up S] [--rounds R] [--engine orleans|embedded] [--silo FOLDER]
#                            [--first-port PORT]
#
# Each system is three processes on loopback, and stays up during the whole run. A transfer changes two random accounts, and is on the disks of a majority
# (fsync) before it is acknowledged. OrleansStore, with default settings, gets a transaction over two keys by HTTP (wrk); they are mostly in two buckets.
# PostgreSQL runs one prepared statement at serializable, with either of two standbys synchronous (pgbench). A transfer that fails to serialize is retried,
# and its latency includes all tries. The figures are the medians of the rounds. If money is missing afterwards, the exit code is 1.
#
#   --accounts     the numbers of accounts to measure (100000,100); few accounts cause conflicts
#   --connections  the concurrent callers (64)
#   --seconds      the length of one measurement (8)
#   --warm-up      the seconds of load on the store before the first round, for its JIT compiler (20)
#   --rounds       how often each measurement is repeated (3)
#   --engine       the engine of the store (orleans)
#   --silo         a folder with a published server; without it, the script builds one
#   --first-port   the servers use the 40 ports after this one (15600)
#
# Needs wrk, curl, jq, PostgreSQL 15 or later with pgbench, and the .NET SDK.
set -euo pipefail

accounts=100000,100 connections=64 seconds=8 warm_up=20 rounds=3 engine=orleans silo='' port=15600
while [ $# -gt 0 ]; do
  case $1 in
    --accounts) accounts=$2 ;; --connections) connections=$2 ;; --seconds) seconds=$2 ;; --warm-up) warm_up=$2 ;; --rounds) rounds=$2 ;;
    --engine) engine=$2 ;; --silo) silo=$2 ;; --first-port) port=$2 ;;
    --help | -h) sed -n '2,/^set /s/^# \{0,1\}//p' "$0"; exit 0 ;;
    *) echo "transfers.sh: unknown option $1; see --help" >&2; exit 2 ;;
  esac
  shift 2
done
[[ $engine =~ ^(orleans|embedded)$ ]] || { echo "transfers.sh: the engine must be orleans or embedded, not $engine" >&2; exit 2; }

# Debian keeps the server programs of PostgreSQL outside the path.
command -v initdb >/dev/null || PATH=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1):$PATH
for tool in wrk curl jq dotnet initdb postgres pg_basebackup pgbench psql setpriv; do
  command -v $tool >/dev/null || { echo "transfers.sh: $tool is not installed" >&2; exit 2; }
done

root=$(cd "$(dirname "$0")/../.." && pwd)
work=$(mktemp -d)
chmod 755 "$work"
pids=()
stop() { # signal
  for pid in "${pids[@]}"; do kill "-$1" "$pid" 2>/dev/null || true; done
  for pid in "${pids[@]}"; do wait "$pid" 2>/dev/null || true; done
  pids=()
}
trap 'stop QUIT; rm -rf "$work"' EXIT
fail() { echo "transfers.sh: $1" >&2; tail -n 20 "$work"/*.log >&2; exit "${2:-2}"; }

[ -n "$silo" ] || silo=$work/silo
[ -x "$silo/OrleansStore.Silo" ] || dotnet publish "$root/silo" -c Release --use-current-runtime --self-contained false -v quiet -o "$work/silo" >"$work/build.log" 2>&1 || fail 'the store cannot be built'

# PostgreSQL refuses to run as root: then another user runs it.
as=()
[ "$(id -u)" != 0 ] || as=(setpriv "--reuid=$(getent passwd postgres >/dev/null && echo postgres || echo nobody)" --clear-groups)
mkdir "$work/pg"
[ ${#as[@]} = 0 ] || chown "${as[1]#--reuid=}" "$work/pg"
sql() { psql -h 127.0.0.1 -p $((port + 31)) -U postgres -qAt -v ON_ERROR_STOP=1 -c "$1"; }

serve() { # number, further settings
  local i=$1
  shift
  "${as[@]}" postgres -D "$work/pg/$i" -p $((port + 30 + i)) -c listen_addresses=127.0.0.1 -c "unix_socket_directories=$work/pg" -c wal_keep_size=1GB "$@" >>"$work/pg$i.log" 2>&1 &
  pids+=($!)
  for _ in $(seq 150); do pg_isready -q -h 127.0.0.1 -p $((port + 30 + i)) && return; sleep 0.1; done
  fail "PostgreSQL $i did not start"
}

start_postgres() {
  serve 1 -c default_transaction_isolation=serializable -c "synchronous_standby_names=ANY 1 (s2, s3)" -c shared_buffers=256MB
  serve 2
  serve 3
  for _ in $(seq 150); do [ "$(sql "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'")" != 2 ] || return 0; sleep 0.1; done
  fail 'the standbys do not follow'
}

start_store() {
  local i j all others links
  for i in 1 2 3; do
    all='' others=''
    for j in 1 2 3; do
      all+=,dc$j=127.0.0.1:$((port + 20 + j))
      [ $j = $i ] || others+=,dc$j=127.0.0.1:$((port + 20 + j))
    done
    links=(--silo-port $((port + 10 + i)) --gateway-port $((port + 20 + i)) --remotes "${others#,}")
    [ "$engine" = orleans ] || links=(--peer "127.0.0.1:$((port + 20 + i))" --peers "${all#,}")
    "$silo/OrleansStore.Silo" --engine "$engine" --datacenter dc$i --http "127.0.0.1:$((port + i))" "${links[@]}" --data "$work/data" >"$work/dc$i.log" 2>&1 &
    pids+=($!)
  done
  for i in 1 2 3; do
    for _ in $(seq 150); do ! curl -sf "http://127.0.0.1:$((port + i))/health/ready" >/dev/null || continue 2; sleep 0.2; done
    fail "dc$i is not ready"
  done
}

"${as[@]}" initdb -D "$work/pg/1" -U postgres -A trust -E UTF8 --locale=C >"$work/initdb.log" 2>&1 || fail 'initdb failed'
serve 1
sql "CREATE TABLE accounts (size int, id int, balance bigint NOT NULL DEFAULT 0, PRIMARY KEY (size, id))"
for size in ${accounts//,/ }; do sql "INSERT INTO accounts (size, id) SELECT $size, id FROM generate_series(0, $((size - 1))) id"; done
sql 'VACUUM ANALYZE accounts'
for i in 2 3; do
  "${as[@]}" pg_basebackup -h 127.0.0.1 -p $((port + 31)) -U postgres -D "$work/pg/$i" -R --checkpoint=fast -d "host=127.0.0.1 port=$((port + 31)) application_name=s$i" >"$work/basebackup$i.log" 2>&1 || fail 'pg_basebackup failed'
done
stop TERM

cat >"$work/transfer.sql" <<'SQL'
\set from random(0, :size - 1)
\set to (:from + random(1, :size - 1)) % :size
UPDATE accounts SET balance = balance + CASE id WHEN :from THEN -1 ELSE 1 END WHERE size = :size AND id IN (:from, :to);
SQL
cat >"$work/transfer.lua" <<'LUA'
local threads = 0
function setup(thread) thread:set("id", threads); threads = threads + 1 end
function init(args) size = tonumber(args[1]); math.randomseed(os.time() * 31 + id * 7919) end
function request()
  local from = math.random(0, size - 1)
  local to = (from + math.random(1, size - 1)) % size
  return wrk.format("POST", "/v1/txn", nil, string.format('{"then":[{"increment":{"key":"%d/%d","by":-1}},{"increment":{"key":"%d/%d","by":1}}]}', size, from, size, to))
end
LUA

# Each prints transfers/s, p50 and p99 in ms, and the share of transfers in percent that were tried more than once (PostgreSQL), or were refused.
load_store() { # accounts, seconds
  wrk -t1 -c"$connections" -d"$2s" --latency -s "$work/transfer.lua" "http://127.0.0.1:$((port + 1))" -- "$1" >"$work/wrk.log"
  ! grep -q 'Socket errors' "$work/wrk.log" || fail 'the store did not answer' 1
  awk 'function ms(text) { return text ~ /us$/ ? text / 1000 : text ~ /ms$/ ? text + 0 : text * 1000 }
    $1 == "50%" {p50 = ms($2)} $1 == "99%" {p99 = ms($2)} $1 == "Requests/sec:" {rate = $2} /requests in/ {count = $1} /Non-2xx/ {refused = $NF}
    END {printf "%.0f %.2f %.2f %.2f\n", rate * (1 - refused / count), p50, p99, 100 * refused / count}' "$work/wrk.log"
}

load_postgres() {
  rm -f "$work"/times.*
  pgbench -h 127.0.0.1 -p $((port + 31)) -U postgres -n -M prepared -c "$connections" -j 1 -T "$2" -D size="$1" --max-tries=0 -f "$work/transfer.sql" -l --log-prefix="$work/times" postgres >"$work/pgbench.log" 2>&1 || fail 'pgbench failed' 1
  sort -n -k 3,3 "$work"/times.* | awk -v seconds="$2" '{time[NR] = $3; again += $NF > 0} END {printf "%.0f %.2f %.2f %.2f\n", NR / seconds, time[int((NR + 1) / 2)] / 1000, time[int(NR * 0.99)] / 1000, 100 * again / NR}'
}

check_store() { # accounts: the sum of the first 100 of at most 100
  [ "$1" -le 100 ] || return 0
  local steps sum
  steps=$(seq 0 $(($1 - 1)) | sed "s|.*|{\"get\":{\"key\":\"$1/&\"}}|" | paste -sd,)
  sum=$(curl -sf "http://127.0.0.1:$((port + 2))/v1/txn" -d "{\"then\":[$steps]}" | jq '[.results[].items[]?.value | @base64d | tonumber] | add')
  [ "$sum" = 0 ] || fail "the accounts of the store have $sum" 1
}
check_postgres() { [ "$(sql "SELECT sum(balance) FROM accounts WHERE size = $1")" = 0 ] || fail 'money is missing in PostgreSQL' 1; }

start_postgres
start_store
load_store "${accounts%%,*}" "$warm_up" >/dev/null
load_postgres "${accounts%%,*}" 3 >/dev/null
for round in $(seq "$rounds"); do
  echo "round $round of $rounds: accounts, transfers/s, p50 ms, p99 ms, % tried again or refused"
  for size in ${accounts//,/ }; do
    for side in store postgres; do
      result=$(load_$side "$size" "$seconds")
      echo "$size $result" | tee -a "$work/$side.results" | sed "s/^/  $side /"
      check_$side "$size"
    done
  done
done
stop TERM

median() { awk -v size="$2" -v column="$3" '$1 == size {print $column}' "$work/$1.results" | sort -n | awk '{v[NR] = $1} END {print v[int((NR + 1) / 2)]}'; }
echo
echo "$(postgres --version); $engine engine, $connections connections, medians of $rounds rounds of $seconds s"
printf '%-10s %-10s %12s %8s %8s %8s\n' accounts '' transfers/s p50 p99 %
for size in ${accounts//,/ }; do
  for side in store postgres; do
    printf '%-10s %-10s %12s %8s %8s %8s\n' "$size" $side "$(median $side "$size" 2)" "$(median $side "$size" 3)" "$(median $side "$size" 4)" "$(median $side "$size" 5)"
  done
done
