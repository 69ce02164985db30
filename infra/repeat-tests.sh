#!/usr/bin/env bash
# Looks for tests that fail by chance: runs `dotnet test` several times beside a busy loop, and counts the failures of each test.
#
#   infra/repeat-tests.sh ROUNDS [arguments of dotnet test]
#
# Run `dotnet build` first. The logs stay in artifacts/repeated.
set -uo pipefail
cd "$(dirname "$0")/.." || exit 2
[[ ${1:-} =~ ^[1-9][0-9]*$ ]] || { sed -n '2,6s/^# \{0,1\}//p' "infra/${0##*/}" >&2; exit 2; }
rounds=$1
shift
export DOTNET_CLI_UI_LANGUAGE=en
logs=artifacts/repeated
rm -rf "$logs"
mkdir -p "$logs"

while :; do :; done &
busy=$!
trap 'kill "$busy"' EXIT

status=0
for round in $(seq "$rounds"); do
  started=$SECONDS result=passed
  dotnet test --no-build "$@" >"$logs/$round.log" 2>&1 || result=failed status=1
  echo "Round $round $result in $((SECONDS - started)) s."
done
sed -n 's/^  Failed \(.*\) \[.*\]$/\1/p' "$logs"/*.log | sort | uniq -c | sort -rn
exit "$status"
