#!/usr/bin/env bash
# Runs the simulation of the whole store over many seeds.
#
#   infra/simulate.sh --seeds N [--first-seed S] [--batch B] [--state FILE]
#   infra/simulate.sh --hours H [--first-seed S] [--batch B] [--state FILE]
#
# Seeds are taken in order from S (default: 1,000,000) in batches of B (default: 500), on all cores. A violation goes to standard error, with the command that
# replays its seed, and the next batch goes on. At the end, or after Ctrl-C, it prints the seeds that were covered, how many reached each fault and each rare
# state, and which failed. With --state it saves all that after each batch, and the same command continues there with N further seeds or for H further hours.
# Exit code: 0 no violation in this call, 1 violations, or a state that 3,000 seeds or more never reached, 2 usage, or the simulation could not be built.
set -uo pipefail

hours='' seeds='' saved='' first=1000000 batch=500
usage() { sed -n '2,/^# Exit/s/^# \{0,1\}//p' "$0"; }
refuse() { echo "simulate.sh: $1; see --help" >&2; exit 2; }
while [ $# -gt 0 ]; do
  case $1 in
    --help | -h) usage; exit 0 ;;
    --hours | --seeds | --first-seed | --batch | --state) [ $# -ge 2 ] || refuse "$1 needs a value" ;;
    *) refuse "unknown option $1" ;;
  esac
  case $1 in --state) saved=$2 ;; --hours) [[ $2 =~ ^[0-9]*\.?[0-9]+$ ]] ;; *) [[ $2 =~ ^[0-9]+$ ]] ;; esac || refuse "$1 is '$2', which is no number"
  case $1 in --hours) hours=$2 ;; --seeds) seeds=$((10#$2)) ;; --first-seed) first=$((10#$2)) ;; --batch) batch=$((10#$2)) ;; esac
  shift 2
done
[ -n "$hours" ] || [ -n "$seeds" ] || refuse "how long? --hours H or --seeds N"
[ -z "$hours" ] || [ -z "$seeds" ] || refuse "--hours and --seeds say it in two ways; only one of them is taken"
[ "$batch" -gt 0 ] || refuse "--batch is 0"
[ -z "$seeds" ] || [ "$seeds" -gt 0 ] || refuse "--seeds is 0"

root=$(cd "$(dirname "$0")/.." && pwd)
project=$root/tests/OrleansStore.Simulation
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_CLI_UI_LANGUAGE=en
# Profile-guided optimization slows the first seeds of a batch and speeds up the rest.
export DOTNET_TieredPGO=${DOTNET_TieredPGO:-1}
log=$(mktemp)
trap 'rm -f "$log"' EXIT
started=$SECONDS
end=${hours:+$(awk -v now="$started" -v hours="$hours" 'BEGIN {printf "%d", now + hours * 3600}')}
if [ -z "${SIMULATE_COMMAND:-}" ]; then
  dotnet build "$project" -c Release -v quiet >"$log" 2>&1 || { cat "$log" >&2; exit 2; }
fi

# Seeds reach new code all the time, which would keep postponing the optimization of hot code. They also leave much short-lived garbage, and only a variable
# can size the youngest generation: 128 MiB, in hexadecimal. seeds.runsettings has the same settings.
export DOTNET_TC_CallCountingDelayMs=0 DOTNET_GCgen0size=8000000

# One batch; its output goes to the log. Where SIMULATE_COMMAND is set, that runs instead: the script's own tests do so.
run_batch() {
  if [ -n "${SIMULATE_COMMAND:-}" ]; then
    SIM_SEED=$1 SIM_SEEDS=$2 bash -c "$SIMULATE_COMMAND" >"$log" 2>&1
  else
    SIM_SEED=$1 SIM_SEEDS=$2 dotnet test "$project" -c Release --no-build --filter Store_KeepsItsPromises_WhenEverythingFails --logger 'console;verbosity=detailed' >"$log" 2>&1
  fi
}

covered=0 simulated=0 operations=0 failed=() stopped='' clean=0
declare -A reached=() missed=()

# The seeds since the last violation count only while the code stays the same.
code_id=$({ git -C "$root" rev-parse HEAD && git -C "$root" diff HEAD; } 2>/dev/null | cksum)

save() {
  [ -n "$saved" ] || return 0
  {
    printf 'first %s\ncovered %s\nsimulated %s\noperations %s\nclean %s %s\n' "$first" "$covered" "$simulated" "$operations" "$clean" "$code_id"
    for seed in "${failed[@]}"; do echo "failed $seed"; done
    for state in "${!reached[@]}"; do echo "reached ${reached[$state]} $state"; done
    for state in "${!missed[@]}"; do echo "missed 0 $state"; done
  } >"$saved.new" && mv "$saved.new" "$saved"
}

if [ -s "$saved" ]; then
  while read -r name number text; do
    [[ $number =~ ^[0-9]+$ ]] || name=''
    case $name in
      first | covered | simulated | operations) printf -v "$name" %d "$((10#$number))" ;;
      clean) [ "$text" != "$code_id" ] || clean=$((10#$number)) ;;
      failed) failed+=("$number") ;;
      reached) reached[$text]=$((10#$number)) ;;
      missed) missed[$text]=1 ;;
      *) refuse "$saved is not a state of this script" ;;
    esac
  done <"$saved"
fi
save || refuse "$saved cannot be written"
failed_before=${#failed[@]}

# Few seeds do not reach everything; so many must.
enough=3000
unreached() { for state in "${!missed[@]}"; do [ -n "${reached[$state]:-}" ] || echo "$state"; done | LC_ALL=C sort; }
report() {
  echo "$covered seeds from $first in $((SECONDS - started)) s: $simulated simulated seconds, $operations operations, $(awk -v o="$operations" -v s="$simulated" 'BEGIN {printf "%.1f", s ? o / s : 0}') per simulated second, ${#failed[@]} violations"
  for state in "${!reached[@]}"; do echo "  $state: ${reached[$state]}"; done | LC_ALL=C sort
  unreached | sed 's/^/  never reached: /'
  echo "the last $clean seeds passed without a change of the code"
  [ ${#failed[@]} -eq 0 ] || echo "failed seeds: ${failed[*]}"
}
trap 'stopped=1' INT TERM

next=$((first + covered))
last=$((next + ${seeds:-0}))
while [ -z "$stopped" ]; do
  count=$batch
  if [ -n "$seeds" ]; then
    left=$((last - next))
    [ "$left" -gt 0 ] || break
    [ "$left" -ge "$count" ] || count=$left
  elif [ "$SECONDS" -ge "$end" ]; then
    break
  fi

  run_batch "$next" "$count"
  code=$?
  [ -z "$stopped" ] || break
  mapfile -t found < <(grep -oE 'seed [0-9]+ at ' "$log" | awk '{print $2}' | sort -nu)
  if [ ${#found[@]} -gt 0 ]; then
    failed+=("${found[@]}")
    clean=$((next - 1 - found[-1]))
    grep -E -A 60 'seed [0-9]+ at ' "$log" >&2
  elif [ "$code" -ne 0 ]; then
    # It failed without a violation, so it did not run.
    cat "$log" >&2
    report
    exit 2
  fi

  while read -r state; do missed[$state]=1; done < <(sed -nE "s/.*'([^']+)' was never reached.*/\1/p" "$log")
  covered=$((covered + count)) clean=$((clean + count))
  read -r batch_simulated batch_operations < <(sed -nE 's/.* seeds from [0-9]+: ([0-9]+) simulated seconds, ([0-9]+) operations.*/\1 \2/p' "$log" | tail -n 1)
  simulated=$((simulated + ${batch_simulated:-0})) operations=$((operations + ${batch_operations:-0}))
  batch_simulated=0 batch_operations=0
  while IFS=: read -r state times; do
    reached[$state]=$((${reached[$state]:-0} + times))
  done < <(sed -nE '/ seeds from [0-9]+: /,/^ *$/s/^ +([A-Za-z-]+[A-Za-z -]*: [0-9]+)$/\1/p' "$log")
  next=$((next + count))
  save || refuse "$saved cannot be written"
  echo "seeds up to $((next - 1)) in $((SECONDS - started)) s, ${#failed[@]} violations" >&2
done

[ -z "$stopped" ] || echo "stopped; the batch from $next is not counted"
report
[ ${#failed[@]} -eq "$failed_before" ] && { [ "$covered" -lt "$enough" ] || [ -z "$(unreached)" ]; }
