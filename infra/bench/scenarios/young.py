"""Starts three datacenters, and measures the puts of 64 callers in the first periods of ten seconds. Needs wrk.

  infra/bench/run.py young /out/OrleansStore.Silo 'DOTNET_TieredPGO=1 /out/OrleansStore.Silo'

A side is a command line, as in the scenario `builds`. The sides run one after the other.
"""
import argparse, contextlib, pathlib, tempfile

from scenarios.builds import measure, start, write_loads
from servers import publish

CALLERS, KEYS, SECONDS = 64, 20_000, 10


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("sides", nargs="*", metavar="SIDE", help="default: this checkout")
    parser.add_argument("--periods", type=int, default=6)
    parser.add_argument("--first-port", type=int, default=16300)
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        write_loads(KEYS)
        for number, side in enumerate(args.sides or [str(publish(pathlib.Path(folder)) / "silo/OrleansStore.Silo")]):
            with contextlib.closing(start(number, side, args.first_port)) as store:
                store.wait_until_ready()
                rates = [measure(store, "put", CALLERS, SECONDS)[0] for _ in range(args.periods)]
            print(f"{side}: {', '.join(f'{rate:.0f}' for rate in rates)} puts a second", flush=True)
