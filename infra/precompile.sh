#!/usr/bin/env bash
# infra/precompile.sh FOLDER: replaces the assemblies of a built program by ReadyToRun images, as a release has them.
# That saves about a third of the processor time of a start, and the tests start hundreds of servers.
set -euo pipefail
folder=$(realpath "${1:?give the folder of a built program}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# Orleans brings Roslyn and its dependencies, which are never loaded, and few tests use the AWS SDK.
cat >"$work/Precompile.csproj" <<'PROJECT'
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <TargetFramework>net10.0</TargetFramework>
    <PublishReadyToRun>true</PublishReadyToRun>
    <NuGetAudit>false</NuGetAudit>
  </PropertyGroup>
  <ItemGroup>
    <FrameworkReference Include="Microsoft.AspNetCore.App" />
    <Reference Include="$(Folder)/*.dll" Exclude="$(Folder)/Microsoft.CodeAnalysis*.dll;$(Folder)/Humanizer.dll;$(Folder)/AWSSDK*.dll" />
  </ItemGroup>
</Project>
PROJECT

dotnet publish "$work" --use-current-runtime --no-self-contained --output "$work/out" --verbosity quiet -p:Folder="$folder"
for image in "$work"/out/*.dll; do
  [ ! -e "$folder/${image##*/}" ] || cp --remove-destination "$image" "$folder"
done
