#!/usr/bin/env bash
# Checks scripts with shellcheck and mypy. A linter that is not installed is skipped. Add new scripts to the lists at the end.
set -uo pipefail
cd "$(dirname "$0")" || exit
status=0

lint() {
  if command -v "$1" >/dev/null; then "$@" || status=1; else echo "lint.sh: $1 is not installed, so its checks are skipped"; fi
}

lint shellcheck ../.ci/{precompile,run,two-commands} ../tests/OrleansStore.Client.Tests/Guides/machines.sh \
  fuzz.sh lint.sh release.sh repeat-tests.sh bench/compare.sh debian/{check.sh,postinst,prerm,postrm}
MYPYPATH=bench lint mypy --cache-dir=/dev/null --disallow-untyped-defs --follow-imports=silent --explicit-package-bases \
  bench/{run,loads,delays,callers,gauges,resources,workloads}.py \
  bench/scenarios/{backup_faults,bulk,compare,documents,etcd,frequent_backups,growth,heap,layers,soak,unreliable_target,values,young}.py
exit "$status"
