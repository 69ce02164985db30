#!/usr/bin/env bash
# Plants deliberate bugs in a copy of the store, one at a time, and tells how soon the simulation finds each, and by which checker.
#
#   infra/mutation-tests.sh [--seeds N] [--only NN]... [--table FILE]
#
# The bugs are the patches in tests/OrleansStore.Simulation/Mutations; each names the checker that must find it. Seeds are taken in order from 1, at most N of them (default: 5,000), on all cores at a time. The copy
# is of the work tree as it stands, in a temporary folder. --only takes the number of a patch, and can be given again; --table writes the results as a table. Exit code: 0 every bug was found by its
# checker, 1 one was not found, or only by other checkers, or by replicas that stopped by themselves, 2 usage, or a patch could not be applied, built or run.
set -uo pipefail

seeds=5000 table='' only=()
# How many seeds may be found by others before the checker of a bug is given up.
max_others=20
usage() { sed -n '2,8s/^# \{0,1\}//p' "$0"; }
refuse() { echo "mutation-tests.sh: $1; see --help" >&2; exit 2; }
while [ $# -gt 0 ]; do
  case $1 in
    --help | -h) usage; exit 0 ;;
    --seeds | --only | --table) [ $# -ge 2 ] || refuse "$1 needs a value" ;;
    *) refuse "unknown option $1" ;;
  esac
  case $1 in
    --seeds) [[ $2 =~ ^[0-9]+$ ]] && [ $((10#$2)) -gt 0 ] || refuse "--seeds is '$2', which is no number above 0"; seeds=$((10#$2)) ;;
    --only) [[ $2 =~ ^[0-9]+$ ]] || refuse "--only is '$2', which is no number"; only+=("$(printf '%02d' $((10#$2)))") ;;
    --table) table=$2 ;;
  esac
  shift 2
done

root=$(cd "$(dirname "$0")/.." && pwd)
project=tests/OrleansStore.Simulation
patches=()
if [ ${#only[@]} -eq 0 ]; then
  patches=("$root/$project"/Mutations/[0-9]*-*.patch)
else
  for number in "${only[@]}"; do
    found=("$root/$project/Mutations/$number"-*.patch)
    [ -e "${found[0]}" ] || refuse "there is no patch $number"
    patches+=("${found[0]}")
  done
fi

export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_CLI_UI_LANGUAGE=en
copy=$(mktemp -d) log=$(mktemp)
trap 'rm -rf "$copy" "$log"' EXIT
(cd "$root" && git ls-files -z --cached --others --exclude-standard | while IFS= read -r -d '' file; do [ ! -e "$file" ] || printf '%s\0' "$file"; done | xargs -0 cp --parents -t "$copy") \
  || { echo "mutation-tests.sh: the work tree could not be copied" >&2; exit 2; }
cd "$copy" || exit 2

# The copy stands by itself, also where the temporary folder lies in some repository.
export GIT_CEILING_DIRECTORIES=${copy%/*}

fail() {
  cat "$log" >&2
  echo "mutation-tests.sh: $1" >&2
  exit 2
}

# The suite of a world.
project_of() {
  case $1 in
    register) echo tests/OrleansStore.Consensus.Tests ;;
    *) echo "$project" ;;
  esac
}

# Runs seeds of a world from the given one on until one fails; what it prints goes to the log. Where MUTATION_COMMAND is set, that runs instead of build and simulation: the script's own tests do so.
hunt() {
  if [ -n "${MUTATION_COMMAND:-}" ]; then
    MUTATION_WORLD=$1 SIM_SEED=$2 SIM_SEEDS=$((seeds - $2 + 1)) bash -c "$MUTATION_COMMAND" >"$log" 2>&1
    return
  fi

  local test settings=slow.runsettings
  case $1 in
    two-activations) test=Store_StaysLinearizable_WhenManySeedsOfTwoActivationsAreTried ;;
    register) test=Register_HasOneValueInEachEpoch_WhenManySeedsAreTried ;;
    *) test=Store_KeepsItsPromises_WhenEverythingFails settings=default.runsettings ;;
  esac
  SIM_SEED=$2 SIM_SEEDS=$((seeds - $2 + 1)) SIM_STOP=1 dotnet test "$(project_of "$1")" -c Release --no-build --settings "$settings" --filter "$test" --logger 'console;verbosity=detailed' >"$log" 2>&1
}

header() { sed -n "s/^$2: //p;/^---/q" "$1"; }

missed=0 rows=()
for patch in "${patches[@]}"; do
  name=$(basename "$patch" .patch) checker=$(header "$patch" Checker) world=$(header "$patch" World)
  git apply "$patch" 2>"$log" || fail "$name cannot be applied"
  # A bug need not be in good style.
  [ -n "${MUTATION_COMMAND:-}" ] || dotnet build "$(project_of "$world")" -c Release -v quiet -p:RunAnalyzers=false >"$log" 2>&1 || fail "$name cannot be built"
  started=$SECONDS from=1 others=()
  while :; do
    seed='' finder=''
    hunt "$world" "$from"
    code=$?
    read -r seed finder < <(sed -nE 's/.*seed ([0-9]+) at [^,]*, found by ([A-Za-z ]+):.*/\1 \2/p' "$log" | head -n 1)
    # Others may see a bug first, or a replica stops of it; its own checker must find it all the same.
    [ -n "$seed" ] && [ "$finder" != "$checker" ] || break
    [ ${#others[@]} -gt 0 ] || grep -E -m 1 -A 3 'seed [0-9]+ at ' "$log" >&2
    others+=("$finder after $seed")
    from=$((seed + 1))
    [ "$from" -le "$seeds" ] && [ ${#others[@]} -lt "$max_others" ] || break
  done

  took=$((SECONDS - started))
  if [ "$finder" = "$checker" ]; then
    echo "$name: found by $checker after $seed seeds, $took s${others[0]:+ (${others[0]})}"
  elif [ ${#others[@]} -gt 0 ]; then
    echo "$name: FOUND BY ${others[0]} seeds, not by $checker, $took s"
    missed=$((missed + 1)) seed="by ${others[0]}"
  else
    [ "$code" -eq 0 ] || fail "$name cannot be run"
    echo "$name: NOT FOUND in $seeds seeds, $took s"
    missed=$((missed + 1)) seed="not found in $seeds"
  fi

  rows+=("| ${name%%-*} | $(header "$patch" Bug) | $(header "$patch" Rule) | $checker | $seed | $took |")
  git apply -R "$patch" 2>"$log" || fail "$name cannot be taken back"
done

if [ -n "$table" ]; then
  cd "$root" || exit 2
  printf '%s\n' '| | bug | rule that it breaks | found by | seeds | seconds |' '|---|---|---|---|---|---|' "${rows[@]}" >"$table" || exit 2
fi

echo "$((${#patches[@]} - missed)) of ${#patches[@]} bugs were found by their checkers"
[ "$missed" -eq 0 ]
