#!/usr/bin/env bash
# Installs the packages as infra/docs/start/getting-started.md says, in an empty folder with an empty NuGet cache, and uses them.
#
#   infra/check-install.sh [FEED]
#
# FEED is a folder that `dotnet pack` has filled. Without it, this script packs the clone first. It uses the ports 5101-5103, 5201-5203,
# 5301-5303, 5401-5403, 11111 and 30000 on loopback, because the examples do. Native AOT needs clang or gcc. Exit code: 0 if everything works, else 1.
set -euo pipefail
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
root=$(cd "$(dirname "$0")/.." && pwd)
work=$(mktemp -d)
server=''
application=''
stop_application() { [ -z "$application" ] || { kill "$application"; wait "$application" || true; }; application=''; }
stop() { stop_application; [ -z "$server" ] || { kill "$server"; wait "$server"; }; server=''; }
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

await_url() { curl -sf --retry 120 --retry-delay 1 --retry-all-errors -o /dev/null "$1" || { tail -n 30 ./*.log >&2; fail "$1 did not respond"; }; }
await_ready() { await_url http://127.0.0.1:5101/health/ready; }

check_web_example() { # The example of OrleansStore.Extensions must run on port 5401.
  await_url http://127.0.0.1:5401/health
  rm -f cookies
  expect 'visit 1, prices in EUR' curl -sf -c cookies http://127.0.0.1:5401/
  expect 'visit 2, prices in EUR' curl -sf -b cookies http://127.0.0.1:5401/
}

run_web_example() {
  ConnectionStrings__orleansstore=http://127.0.0.1:5101 "$@" --urls http://127.0.0.1:5401 >application.log 2>&1 &
  application=$!
  check_web_example
  stop_application
}

# The app host of the README, with the example of OrleansStore.Extensions as its project. It has no template in the SDK.
build_app_host() {
  mkdir Web AppHost
  cp OrleansStore.Extensions.Example/Program.cs Web/
  cp OrleansStore.Extensions.Example/*.csproj Web/Web.csproj
  example OrleansStore.Aspire.Hosting >AppHost/Program.cs
  cat >AppHost/AppHost.csproj <<PROJECT
<Project Sdk="Aspire.AppHost.Sdk/$(version_of Aspire.Hosting)">
  <PropertyGroup><OutputType>Exe</OutputType><TargetFramework>net11.0</TargetFramework><ImplicitUsings>enable</ImplicitUsings></PropertyGroup>
  <ItemGroup><PackageReference Include="Aspire.Hosting.Dotnet" Version="$(version_of Aspire.Hosting)" /></ItemGroup>
</Project>
PROJECT
  echo '{"Urls": "http://127.0.0.1:5401"}' >Web/appsettings.json
  quietly dotnet add AppHost package OrleansStore.Aspire.Hosting --version "$(version_of OrleansStore.Aspire.Hosting)" --no-restore
  quietly dotnet build AppHost
}

if [ $# -gt 0 ]; then feed=$(cd "$1" && pwd); else feed=$work/feed; quietly dotnet pack "$root" -o "$feed"; fi
for package in "$feed"/*.nupkg; do
  if unzip -p "$package" '*.nuspec' | grep '<dependency id="OrleansStore' | grep -v 'version="\[[^,"]*\]"'; then
    fail "$package accepts other versions of our packages"
  fi
done
! curl -s -o /dev/null http://127.0.0.1:5101/ || fail 'port 5101 is in use; stop the store that runs there'
mkdir "$work/user"
cd "$work/user"
export NUGET_PACKAGES=$work/cache PATH=$work/user/tools:$PATH XDG_DATA_HOME=$work/share
unset OSTORE_ENDPOINTS

echo '== tools'
for tool in OrleansStore.Server OrleansStore.Cli; do quietly dotnet tool install "$tool" --tool-path tools --add-source "$feed"; done
[ -z "$(find -L tools/ostore-server tools/ostore ! -perm -005)" ] || fail 'other users, such as that of a service, cannot run the tools'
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
build_example console OrleansStore.DistributedLock
expect 'the lock is taken' dotnet OrleansStore.DistributedLock.Example/out/OrleansStore.DistributedLock.Example.dll
build_example console OrleansStore.Documents
expect 'found Ada' dotnet OrleansStore.Documents.Example/out/OrleansStore.Documents.Example.dll
build_example console OrleansStore.Queues
expect 'welcome, Ada' dotnet OrleansStore.Queues.Example/out/OrleansStore.Queues.Example.dll
build_example console OrleansStore.Testing
expect 'the session has expired' dotnet OrleansStore.Testing.Example/out/OrleansStore.Testing.Example.dll
build_example web OrleansStore.Extensions
settings='{"Billing": {"Currency": "EUR"}}'
quietly ostore put config/billing "$settings"
run_web_example dotnet OrleansStore.Extensions.Example/out/OrleansStore.Extensions.Example.dll

echo '== Native AOT'
for package in Documents Queues; do
  quietly dotnet publish "OrleansStore.$package.Example" --use-current-runtime -p:PublishAot=true -p:TreatWarningsAsErrors=true -o "aot/$package"
done
expect 'found Ada' aot/Documents/OrleansStore.Documents.Example
expect 'welcome, Ada' aot/Queues/OrleansStore.Queues.Example
stop

echo '== Aspire'
build_app_host
# The web application needs its settings when it starts, so they are written to the data folder of the resource first.
ostore-server --datacenter dc1 --http 127.0.0.1:5101 --silo-port 5301 --gateway-port 5302 --data AppHost/obj/orleansstore/orleansstore >server.log 2>&1 &
server=$!
await_ready
quietly ostore put config/billing "$settings" --endpoints http://127.0.0.1:5101
stop
# No resource needs a container engine, so Aspire is kept from looking for that of this machine. It sends no telemetry and checks for no update.
DOCKER_HOST=unix://$work/none.sock CONTAINER_HOST=unix://$work/none.sock ASPIRE_VERSION_CHECK_DISABLED=true ASPIRE_DASHBOARD_TELEMETRY_OPTOUT=true \
  ASPIRE_ALLOW_UNSECURED_TRANSPORT=true ASPNETCORE_URLS=http://127.0.0.1:5402 ASPIRE_DASHBOARD_OTLP_ENDPOINT_URL=http://127.0.0.1:5403 \
  dotnet AppHost/bin/Debug/net11.0/AppHost.dll --DcpPublisher:WaitForResourceCleanup=true >application.log 2>&1 &
application=$!
check_web_example
stop

echo '== a store in your own process'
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
