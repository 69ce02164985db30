#!/usr/bin/env bash
# Measures the two engines in turn on this machine. See --help.
exec "$(dirname "$0")/run.py" compare "$@"
