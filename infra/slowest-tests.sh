#!/usr/bin/env bash
# Lists the duration of every test in the .trx files of a folder, slowest first, as seconds and name.
#
#   infra/slowest-tests.sh FOLDER | head
set -euo pipefail
[ $# -eq 1 ] && [ -d "$1" ] || { echo "usage: infra/slowest-tests.sh FOLDER, where FOLDER has the results of dotnet test --logger trx" >&2; exit 2; }

export LC_ALL=C
find "$1" -name '*.trx' -exec sed -nE 's/.*<UnitTestResult .*testName="([^"]*)".* duration="([0-9]+):([0-9]+):([0-9.]+)".*/\2\t\3\t\4\t\1/p' {} + |
  awk -F '\t' '{ printf "%8.2f %s\n", $1 * 3600 + $2 * 60 + $3, $4 }' |
  sed 's/&quot;/"/g; s/&lt;/</g; s/&gt;/>/g; s/&amp;/\&/g' |
  sort -rn
