#!/usr/bin/env bash
# Fuzzes the parsers with SharpFuzz and afl++, one target after another.
#
#   infra/fuzz.sh [--seconds N] [--no-build] [TARGET...]
#
# Each target (default: all) runs for N seconds (default: 600) on an instrumented copy of the build. Its log and findings replace those in
# artifacts/fuzz/TARGET. Exit code: 0 no finding, 1 a crash or a hang, 2 usage, or the fuzzer could not run.
set -euo pipefail
shopt -s nullglob

seconds=600 build=1 targets=()
fail() { echo "fuzz.sh: $1" >&2; exit 2; }
while [ $# -gt 0 ]; do
  case $1 in
    --help | -h) sed -n '2,7s/^# \{0,1\}//p' "$0"; exit 0 ;;
    --seconds) [[ ${2:-} =~ ^[1-9][0-9]*$ ]] || fail "--seconds needs a positive whole number"; seconds=$2; shift ;;
    --no-build) build='' ;;
    -*) fail "unknown option $1; see --help" ;;
    *) targets+=("$1") ;;
  esac
  shift
done

cd "$(dirname "$0")/.."
name=OrleansStore.Parsers.Tests
built=tests/$name/bin/Debug/net11.0 out=artifacts/fuzz version=2.3.0
tool=$out/sharpfuzz-$version
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
command -v afl-fuzz >/dev/null || fail "afl-fuzz is missing; install the package afl++"
[ -z "$build" ] || dotnet build "tests/$name" -v quiet >&2 || fail "the build failed"
known=$(dotnet "$built/$name.dll" list) || fail "tests/$name is not built"
[ ${#targets[@]} -gt 0 ] || mapfile -t targets <<<"$known"
for target in "${targets[@]}"; do
  grep -qxF -- "$target" <<<"$known" || fail "unknown target '$target'; the targets are ${known//$'\n'/, }"
done

mkdir -p "$out"
[ -x "$tool/sharpfuzz" ] || dotnet tool install SharpFuzz.CommandLine --version "$version" --tool-path "$tool" >&2 || fail "SharpFuzz could not be installed"
copy=$(mktemp -d "$out/bin.XXXXXX")
trap 'rm -rf "$copy"' EXIT
trap 'exit 130' INT TERM
cp -r "$built/." "$copy"
export DOTNET_ROOT=${DOTNET_ROOT:-$(dirname "$(realpath "$(command -v dotnet)")")}
for assembly in OrleansStore.{Archive,Consul,Contract,Etcd,Http,S3} DNS; do
  DOTNET_ROLL_FORWARD=Major "$tool/sharpfuzz" "$copy/$assembly.dll" >&2 || fail "$assembly could not be instrumented"
done

# The instrumentation is in the assemblies, not in the dotnet program. The fuzzer needs neither a core of its own nor a fixed clock rate.
export AFL_SKIP_BIN_CHECK=1 AFL_MAP_SIZE=65536 AFL_NO_UI=1 AFL_NO_AFFINITY=1 AFL_SKIP_CPUFREQ=1
code=0
printf '%-16s %12s %8s %6s\n' target executions crashes hangs
for target in "${targets[@]}"; do
  folder=$out/$target
  rm -rf "$folder"
  dotnet "$built/$name.dll" seeds "$target" "$folder/seeds" || fail "the seeds of $target are not valid"
  afl-fuzz -i "$folder/seeds" -o "$folder/findings" -V "$seconds" -t 10000 -m none -G 16384 -- "$(command -v dotnet)" "$copy/$name.dll" fuzz "$target" \
    >"$folder/log" 2>&1 || { tail -n 20 "$folder/log" >&2; fail "afl-fuzz failed; see $folder/log"; }
  found=$folder/findings/default
  crashes=("$found"/crashes/id*) hangs=("$found"/hangs/id*)
  executions=$(awk '$1 == "execs_done" {print $3}' "$found/fuzzer_stats") || fail "afl-fuzz left no statistics; see $folder/log"
  printf '%-16s %12s %8s %6s\n' "$target" "$executions" ${#crashes[@]} ${#hangs[@]}
  for input in "${crashes[@]}" "${hangs[@]}"; do
    echo "  dotnet $built/$name.dll replay $target '$input'"
    code=1
  done
done
exit $code
