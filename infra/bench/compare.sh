#!/usr/bin/env bash
# Measures OrleansStore and etcd in turn on this machine. See --help.
exec "$(dirname "$0")/run.py" compare "$@"
