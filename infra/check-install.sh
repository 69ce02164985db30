#!/usr/bin/env bash
# Installs the packages as infra/docs/install.md says, in an empty folder with an empty NuGet cache, and uses them.
#
#   infra/check-install.sh [FEED]
#
# FEED is a folder that `dotnet pack` has filled. Without it, this script packs the clone first. It uses the ports 5101-5103, 5201-5203,
# 5301-5303, 11111 and 30000 on loopback, because the examples do. Exit code: 0 if everything works, else 1.
set -euo pipefail
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
root=$(cd "$(dirname "$0")/.." && pwd)
work=$(mktemp -d)
server=''
stop() { [ -z "$server" ] || { kill "$server"; wait "$server"; }; server=''; }
trap 'stop; rm -rf "$work"' EXIT
fail() { echo "check-install.sh: $1" >&2; exit 1; }
quietly() { "$@" >"$work/log" 2>&1 || { cat "$work/log" >&2; fail "this command failed: $*"; }; }
expect() { local output; output=$("${@:2}") || fail "this command failed: ${*:2}"; grep -qx -- "$1" <<<"$output" || fail "'${*:2}' printed: $output"; }

# Prints a package's README as the user gets it, reduced to its first C# example.
example() { unzip -p "$feed/$1".[0-9]*.nupkg '*.md' | awk '/^```/ && inside {exit} inside; /^```csharp/ {inside = 1}'; }

build_example() { # template, then the packages; the first one has the example
  local package
  quietly dotnet new "$1" -o "$2.Example" --no-restore
  for package in "${@:2}"; do quietly dotnet add "$2.Example" package "$package" --version "$(version_of "$package")" --no-restore; done
  example "$2" >"$2.Example/Program.cs"
  quietly dotnet build "$2.Example" -o "$2.Example/out"
}

version_of() {
  case $1 in
    OrleansStore.*) sed -n 's|.*<Version>\(.*\)</Version>.*|\1|p' "$root/Directory.Build.props" ;;
    *) sed -n "s|.*Include=\"$1\" Version=\"\([^\"]*\)\".*|\1|p" "$root/Directory.Packages.props" ;;
  esac
}

await_ready() { curl -sf --retry 120 --retry-delay 1 --retry-all-errors -o /dev/null http://127.0.0.1:5101/health/ready || fail 'the store did not become ready'; }

if [ $# -gt 0 ]; then feed=$(cd "$1" && pwd); else feed=$work/feed; quietly dotnet pack "$root" -o "$feed"; fi
! curl -s -o /dev/null http://127.0.0.1:5101/ || fail 'port 5101 is in use; stop the store that runs there'
mkdir "$work/user"
cd "$work/user"
export NUGET_PACKAGES=$work/cache PATH=$work/user/tools:$PATH
unset OSTORE_ENDPOINTS

echo '== tools'
for tool in OrleansStore.Server OrleansStore.Cli; do quietly dotnet tool install "$tool" --tool-path tools --add-source "$feed"; done
ostore-server >server.log 2>&1 &
server=$!
await_ready
quietly ostore put greeting hello
expect hello ostore get greeting

echo '== libraries'
echo '<configuration />' >nuget.config
quietly dotnet nuget add source "$feed" --name orleansstore --configfile nuget.config
build_example console OrleansStore.Client
quietly dotnet OrleansStore.Client.Example/out/OrleansStore.Client.Example.dll
build_example console OrleansStore.Client.Orleans Microsoft.Orleans.Client
expect hello dotnet OrleansStore.Client.Orleans.Example/out/OrleansStore.Client.Orleans.Example.dll
build_example console OrleansStore.Orleans Microsoft.Orleans.Server
expect 'visits: 1' dotnet OrleansStore.Orleans.Example/out/OrleansStore.Orleans.Example.dll
stop
rm -r data
build_example console OrleansStore.Grains OrleansStore.Client.Orleans OrleansStore.Http
expect hello dotnet OrleansStore.Grains.Example/out/OrleansStore.Grains.Example.dll
rm -r data
build_example web OrleansStore.Embedded OrleansStore.Http
dotnet OrleansStore.Embedded.Example/out/OrleansStore.Embedded.Example.dll >server.log 2>&1 &
server=$!
await_ready
quietly ostore put greeting hello --endpoints http://127.0.0.1:5101
stop

echo '== ostore verify with the installed server'
quietly ostore verify --duration 5s --faults none --rate 50
echo 'Everything works.'
