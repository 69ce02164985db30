#!/usr/bin/env python3
"""Runs one benchmark on the Orleans engine. `run.py SCENARIO --help` describes a scenario and its options."""
import argparse, importlib, pathlib, signal, sys

import servers


def main() -> None:
    names = sorted(path.stem.replace("_", "-") for path in pathlib.Path(__file__).with_name("scenarios").glob("*.py"))
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    parser.add_argument("--built", type=pathlib.Path, metavar="CHECKOUT", help="use the Debug binaries of this checkout instead of publishing")
    parser.add_argument("scenario", choices=names)
    parser.add_argument("options", nargs=argparse.REMAINDER)
    args = parser.parse_args()
    servers.built = args.built and args.built.resolve()
    sys.argv = [f"run.py {args.scenario}", *args.options]
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # The scenario then stops its servers.
    importlib.import_module(f"scenarios.{args.scenario.replace('-', '_')}").main()


if __name__ == "__main__":
    main()
