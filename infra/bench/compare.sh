#!/usr/bin/env bash
# Measures the two engines in turn on this machine. With --against etcd, it runs the scenario etcd instead, and passes it the other options. See --help.
scenario=compare options=()
while [ $# -gt 0 ]; do
  if [ "$1" = --against=etcd ]; then
    scenario=etcd
  elif [ "$1" = --against ] && [ "${2-}" = etcd ]; then
    scenario=etcd
    shift
  else
    options+=("$1")
  fi
  shift
done
exec "$(dirname "$0")/run.py" "$scenario" "${options[@]}"
