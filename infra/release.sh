#!/usr/bin/env bash
# Builds the files of a release: for each platform an archive that needs no .NET, a Debian package if the platform has one, and SHA256SUMS.
#
#   infra/release.sh [--quick] FOLDER [PLATFORM...]
#
# FOLDER must be empty or missing. The platforms are linux-x64 (the default), linux-arm64, linux-musl-x64, osx-x64 and osx-arm64.
# --quick skips the compilation ahead of time and compresses less. Such a server recovers more slowly after a restart.
#
# It needs the .NET SDK, GNU tar, GNU sed and dpkg-deb, and builds in a temporary folder. Exit code: 0 on success, 2 for bad arguments, else 1.
set -euo pipefail
umask 022
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
root=$(cd "$(dirname "$0")/.." && pwd)
version=$(sed -n 's|.*<Version>\(.*\)</Version>.*|\1|p' "$root/Directory.Build.props")
declare -A debian_architecture=([linux-x64]=amd64 [linux-arm64]=arm64 [linux-musl-x64]='' [osx-x64]='' [osx-arm64]='')

usage() { sed -n '2,/^set /s/^# \?//p' "$0"; }
refuse() { echo "release.sh: $1" >&2; exit 2; }

publish() { # project, platform, output
  dotnet publish "$root/$1" --configuration Release --runtime "$2" --self-contained --output "$3" --artifacts-path "$work/build" \
    -nodeReuse:false -p:PublishReadyToRun="$ready_to_run" -p:PublishReferencesDocumentationFiles=false >"$work/log" 2>&1 ||
    { cat "$work/log" >&2; echo "release.sh: $1 could not be built for $2." >&2; exit 1; }
}

assemble() { # platform, tree
  local sdk
  publish silo "$1" "$work/server-$1"
  publish client/OrleansStore.Cli "$1" "$2/lib"

  # The programs share one runtime. If both have a library, the server's copy wins, because it may be a part of ASP.NET Core.
  cp -R "$work/server-$1/." "$2/lib"
  mv "$2/lib/OrleansStore.Silo" "$2/lib/ostore-server"
  ln -s lib/ostore lib/ostore-server "$2"
  install -D -t "$2/monitoring" "$root"/infra/monitoring/{alerts.yml,dashboard.json}
  install -D -t "$2/systemd" "$root/infra/systemd/orleansstore.service" "$root/infra/debian/orleansstore.env"
  cp -R "$root/infra/docs" "$root/LICENSE" "$2"

  # The archive has no source tree, so links that leave the manual become text.
  find "$2/docs" -name '*.md' -exec sed -Ezi \
    -e 's|\[([^][]*)\]\((\.\./){3}([^)]*)\)|\1 (\3 in the source)|g' -e 's|\[([^][]*)\]\((\.\./){2}([^)]*)\)|\1 (infra/\3 in the source)|g' {} +
  sdk=$(dirname "$(realpath "$(command -v dotnet)")")
  find "$sdk" -maxdepth 1 \( -name LICENSE.txt -o -name ThirdPartyNotices.txt \) -exec cp -t "$2/lib" {} +

  # NuGet extracts some files for their owner only.
  chmod -R a-x,u=rwX,go=rX "$2"
  chmod 755 "$2"/lib/{ostore,ostore-server,createdump}
}

package_for_debian() { # architecture, tree
  local package=$work/debian-$1
  mkdir -p "$package/opt" "$package/usr/bin"
  cp -al "$2" "$package/opt/orleansstore"
  ln -s /opt/orleansstore/{ostore,ostore-server} "$package/usr/bin"
  install -D -m 644 -t "$package/lib/systemd/system" "$2/systemd/orleansstore.service"
  install -D -m 644 -t "$package/etc/orleansstore" "$2/systemd/orleansstore.env"
  install -D -m 644 "$root/LICENSE" "$package/usr/share/doc/orleansstore/copyright"
  install -D -t "$package/DEBIAN" "$root"/infra/debian/{postinst,prerm,postrm}
  echo /etc/orleansstore/orleansstore.env >"$package/DEBIAN/conffiles"
  sed "s/@VERSION@/$version/; s/@ARCHITECTURE@/$1/; s/@SIZE@/$(du -sk "$package" | cut -f1)/" "$root/infra/debian/control" >"$package/DEBIAN/control"
  dpkg-deb --root-owner-group -Zgzip -z"$compression" --build "$package" "$work/release" >/dev/null
}

ready_to_run=true compression=6
case ${1:-} in
  --help | -h) usage; exit ;;
  --quick) ready_to_run=false compression=1; shift ;;
esac
[[ ${1:-} == [!-]* ]] || { usage >&2; exit 2; }
output=$1
shift
[ $# -gt 0 ] || set -- linux-x64
for platform; do
  [[ -n $platform && -n ${debian_architecture[$platform]+known} ]] || refuse "'$platform' is not one of the platforms: ${!debian_architecture[*]}."
  [ -z "${debian_architecture[$platform]}" ] || command -v dpkg-deb >/dev/null || refuse "The package for $platform needs dpkg-deb. Install dpkg."
done
mkdir -p "$output"
[ -z "$(ls -A "$output")" ] || refuse "$output is not empty."

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/release"
for platform in $(printf '%s\n' "$@" | sort -u); do
  name=orleansstore-$version-$platform
  echo "Building $name" >&2
  assemble "$platform" "$work/$name"
  tar --create --directory "$work" --sort=name --owner=0 --group=0 --numeric-owner "$name" | gzip "-$compression" >"$work/release/$name.tar.gz"
  [ -z "${debian_architecture[$platform]}" ] || package_for_debian "${debian_architecture[$platform]}" "$work/$name"
done
(cd "$work/release" && sha256sum orleansstore* >SHA256SUMS)
mv "$work"/release/* "$output"
cat "$output/SHA256SUMS"
