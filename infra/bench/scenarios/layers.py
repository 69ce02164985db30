"""Measures the packages OrleansStore.Documents and OrleansStore.Queues, in growing keyspaces with one bucket in use and with 64.

  trips  round trips, with three datacenters 150 ms apart and the client beside the first
  rates  documents and jobs per second beside plain puts, with three datacenters side by side
  sizes  the build of an index beside a writer, a page and a claim, for each number of documents and jobs, with one datacenter
"""
import argparse, contextlib, pathlib, sys, tempfile

from delays import delayed
from servers import Store, publish, run

ROUND_TRIP_MS, PROXY_OFFSET = 150, 30


def measure_sizes(client: list[str], buckets: int, count: int) -> None:
    def command(mode: str) -> list[str]:
        return [client[0], mode, client[1], f"k{buckets}-{count}", str(buckets), str(count)]

    run(*command("fill"))
    built = run(*command("build"))
    print(f"{count:,}: {built}")
    if f" {count} " not in built:
        sys.exit("The index does not have one entry for each document.")
    print(run(*command("page")), run(*command("claim")), sep="\n", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("measure", choices=["trips", "rates", "sizes"])
    parser.add_argument("--buckets", type=int, nargs="+", default=[1, 64])
    parser.add_argument("--counts", type=int, nargs="+", default=[10_000, 1_000_000], help="sizes: multiples of 125")
    parser.add_argument("--seconds", type=int, default=5, help="rates: the time of each load in each of four rounds")
    parser.add_argument("--first-port", type=int, default=20400)
    options = parser.parse_args()
    port, offset = options.first_port, PROXY_OFFSET if options.measure == "trips" else 0
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder), contextlib.ExitStack() as stack:
        programs = publish(pathlib.Path(folder), load="tests/OrleansStore.Layers.Benchmarks")
        if offset:
            stack.enter_context(delayed([port + 21, port + 22, port + 23], offset, ROUND_TRIP_MS / 1000))
        datacenters = 1 if options.measure == "sizes" else 3
        store = Store("dc", programs / "silo/OrleansStore.Silo", port, ["--buckets", "auto"], datacenters=datacenters, proxy_offset=offset)
        stack.enter_context(contextlib.closing(store)).wait_until_ready()
        client = [str(programs / "load/OrleansStore.Layers.Benchmarks"), store.address if offset else ",".join(store.addresses)]
        for buckets in options.buckets:
            print(f"== {buckets} buckets", flush=True)
            if options.measure == "sizes":
                for count in options.counts:
                    measure_sizes(client, buckets, count)
                continue
            number = ROUND_TRIP_MS if offset else options.seconds
            print(run(client[0], options.measure, client[1], f"k{buckets}", str(buckets), str(number)), flush=True)
