"""Splits the buckets of a running store of three datacenters, and prints what its callers notice.

  load   splits 16 buckets into 256 beside `ostore verify`
  story  starts with 4 buckets, writes ten times the memory limit, adds a silo to each datacenter, loses one, and reads every record

The exit code is 1 if a history is wrong, a record is lost or a step does not complete.
"""
import argparse, contextlib, random, shutil, sys, tempfile, time
from collections.abc import Iterator

import servers
from scenarios.silos import DATACENTERS, Store, in_parallel, started
from servers import until

ORDERS = "/v1/keyspaces/orders"


def snapshot_bytes(store: Store) -> int:
    return sum(silo["receivedBytes"] for silo in store.silos())


def load(options: argparse.Namespace) -> None:
    options.buckets = 16
    with started(options, pairs=False) as store:
        store.fill(options.megabytes)
        store.ostore("verify --clients 12 --rate 100 --duration 5s", tuple(DATACENTERS))  # The first request of each kind compiles its code.
        with store.verified(*DATACENTERS):
            received, began = snapshot_bytes(store), time.monotonic()
            store.ostore("keyspace split default --buckets 256 --wait 5m")
            print(f"16 buckets became 256 in {time.monotonic() - began:.0f} s, and {snapshot_bytes(store) - received} bytes of snapshots were sent")
        store.ostore("file check")


@contextlib.contextmanager
def stage(store: Store, title: str) -> Iterator[None]:
    began = time.monotonic()
    yield
    shares = ", ".join(f"{silo['bytes'] >> 20} MiB on {silo['name']}" for silo in store.silos("dc1") if silo["reachable"])
    print(f"{title}: {time.monotonic() - began:.0f} s; {store.call(ORDERS)['buckets']} buckets, {shares}", flush=True)


def story(options: argparse.Namespace) -> None:
    records, attempts = 10 * (options.memory << 20) // options.value_bytes + 1, []

    def put(number: int) -> object:
        attempts.append(number)
        return store.call(f"{ORDERS}/kv/{number}", random.Random(number).randbytes(options.value_bytes), DATACENTERS[number % 3])

    def check(number: int) -> bool:
        if store.call(f"{ORDERS}/kv/{number}", through=DATACENTERS[number % 3]) != random.Random(number).randbytes(options.value_bytes):
            sys.exit(f"Record {number} has a wrong value.")
        return True

    def has_small_buckets() -> bool:
        split = store.call(f"{ORDERS}/split")
        return split["wantedBuckets"] == split["buckets"] >= records * options.value_bytes / split["splitBytes"]

    options.buckets = 4
    with started(options, "--memory-limit", f"{options.memory}M", "--silo-absence", "20s", pairs=False) as store:
        store.ostore(f"keyspace create orders --buckets 4 --split-bytes {options.memory // 2}MiB")
        with stage(store, f"{records:,} records were written"):
            in_parallel(records, lambda number: until("a put", lambda: put(number)))
            until("the splits", has_small_buckets)
        print(f"  {len(attempts) - records} puts were repeated, and {snapshot_bytes(store) >> 20} MiB of snapshots were sent")
        with stage(store, "each datacenter got a second silo"):
            store.add(*(f"{datacenter}-2" for datacenter in DATACENTERS))
            until("the moves", lambda: all(silo["bytes"] and not silo["movesLeft"] for silo in store.silos()))
        with stage(store, "dc1-2 was lost, and its replicas were rebuilt"):
            replicas = sum(silo["replicas"] for silo in store.silos("dc1"))
            store.kill("dc1-2")
            shutil.rmtree("store/dc1-2")
            until("the replicas", lambda: [(silo["replicas"], silo["movesLeft"]) for silo in store.silos("dc1")] == [(replicas, 0), (0, 0)])
        with stage(store, "every record was read and compared"):
            in_parallel(records, lambda number: until(f"record {number}", lambda: check(number), seconds=30))


def main() -> None:
    steps = {step.__name__: step for step in (load, story)}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--steps", nargs="+", choices=steps, default=list(steps))
    parser.add_argument("--megabytes", type=int, default=50, help="load: the size of the records, and that of the files")
    parser.add_argument("--memory", type=int, default=128, help="story: the memory limit of each silo in MiB; buckets split at half of it")
    parser.add_argument("--value-bytes", type=int, default=50_000, help="story: the size of a record")
    parser.add_argument("--setting", action="append", default=[], help="passed on to every silo, as --setting=--copy-rate=5M")
    parser.add_argument("--first-port", type=int, default=17800)
    options = parser.parse_args()
    with servers.workspace() as options.programs:
        for name in options.steps:
            with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
                steps[name](options)
