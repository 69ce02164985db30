"""Measures growing keyspaces in a store of three datacenters.

  imported  imports --records into a new keyspace with two silos in each datacenter, while a caller puts records
  doubled   fills one bucket with small records, and then doubles it six times while a caller puts records
  large     fills one bucket almost to the size at which it doubles, rebuilds a lost replica, and doubles it while a caller puts records
  lock      keeps a lock alive beside large puts in the same keyspace, with one bucket in use and with 64

The exit code is 1 if a caller sees an error, a record is missing, or a silo gets no bucket.
"""
import argparse, concurrent.futures, contextlib, json, os, random, shutil, statistics, sys, tempfile, threading, time, urllib.request
from collections.abc import Callable, Iterator

import servers
from scenarios.silos import DATACENTERS, Store, started
from servers import until

ORDERS = "/v1/keyspaces/orders"


@contextlib.contextmanager
def repeating(action: Callable[[int], object], pause: float, callers: int = 1) -> Iterator[list[float]]:
    """Repeats an action while the block runs, and collects its durations. An error is raised when the block ends."""
    durations: list[float] = []
    done = threading.Event()

    def repeat() -> None:
        while not done.wait(pause):
            began = time.monotonic()
            action(len(durations))
            durations.append(time.monotonic() - began)

    with concurrent.futures.ThreadPoolExecutor(callers) as pool:
        running = [pool.submit(repeat) for _ in range(callers)]
        try:
            yield durations
        finally:
            done.set()
        for each in running:
            each.result()


def describe(durations: list[float]) -> str:
    percentiles = statistics.quantiles(durations, n=100)
    return f"median {percentiles[49] * 1000:.0f} ms, p99 {percentiles[98] * 1000:.0f} ms, longest {max(durations) * 1000:.0f} ms"


@contextlib.contextmanager
def timed(what: str) -> Iterator[None]:
    began = time.monotonic()
    yield
    print(f"{what} took {time.monotonic() - began:.0f} s", flush=True)


def double(store: Store, count: int) -> None:
    began = time.monotonic()
    with repeating(lambda number: store.call(f"{ORDERS}/kv/probe/{number}", b"1", DATACENTERS[number % 3]), pause=0.01, callers=4) as puts:
        store.ostore(f"keyspace split orders --buckets {2 * count} --wait 5m")
        time.sleep(3)  # The leaders of the children move after the doubling.
    print(f"{count} to {2 * count} buckets took {time.monotonic() - began - 3:.0f} s; {len(puts)} puts beside it: {describe(puts)}", flush=True)


def write_records(path: str, count: int, value_bytes: int = 100) -> None:
    with open(path, "w", encoding="utf-8") as file:
        for number in range(count):
            print(json.dumps({"key": f"order/{number:08}", "text": random.randbytes(value_bytes // 2).hex()}), file=file)


def imported(options: argparse.Namespace) -> None:
    write_records("records.ndjson", options.records)
    with started(options, "--backup-target", f"main=file:{os.getcwd()}/backups") as store:
        store.ostore("keyspace create orders")
        if options.backup_every:
            store.call("/v1/backup-schedules/main", json.dumps({"every": options.backup_every, "keep": "1h"}).encode())
        for datacenter in DATACENTERS:
            store.call(f"{ORDERS}/kv/warm", b"1", datacenter)  # The first request compiles its code.
        began = time.monotonic()
        with repeating(lambda number: store.call(f"{ORDERS}/kv/probe/{number}", b"1", DATACENTERS[number % 3]), pause=0.05) as puts:
            store.ostore("import records.ndjson --keyspace orders", tuple(DATACENTERS))
            print(f"{options.records:,} records took {time.monotonic() - began:.0f} s, with {store.call(ORDERS)['bucketsInUse']} buckets in use", flush=True)
            until("buckets on all silos", lambda: all(silo["bytes"] > 1 << 20 for silo in store.silos()), seconds=900)
            until("the doublings", lambda: "splittingTo" not in store.call(ORDERS), seconds=900)
            store.settle()
        shares = ", ".join(f"{silo['bytes'] >> 20} MiB on {silo['name']}" for silo in store.silos())
        print(f"  after {time.monotonic() - began:.0f} s: {store.call(ORDERS)['bucketsInUse']} buckets in use; {shares}")
        print(f"  {len(puts)} puts beside it: {describe(puts)}")
        if (count := store.call(f"{ORDERS}/count")["count"]) != options.records + len(puts) + 1:
            sys.exit(f"The keyspace has {count} records.")


def doubled(options: argparse.Namespace) -> None:
    write_records("records.ndjson", 1_500_000)
    with started(options, pairs=False) as store:
        store.ostore("keyspace create orders")
        store.ostore("import records.ndjson --keyspace orders", tuple(DATACENTERS))
        for datacenter in DATACENTERS:
            store.call(f"{ORDERS}/kv/warm", b"1", datacenter)
        while (count := store.call(ORDERS)["bucketsInUse"]) < 64:
            double(store, count)


def large(options: argparse.Namespace) -> None:
    write_records("records.ndjson", 1_000_000, value_bytes=1000)
    with started(options, pairs=False) as store:
        store.ostore("keyspace create orders")
        store.ostore("import records.ndjson --keyspace orders", tuple(DATACENTERS))
        store.kill("dc3")
        shutil.rmtree("store/dc3")
        with timed("the rebuild of dc3, with its start"):
            store.restart("dc3")
            store.settle()
        for datacenter in DATACENTERS:
            store.call(f"{ORDERS}/kv/warm", b"1", datacenter)
        double(store, store.call(ORDERS)["bucketsInUse"])


def lock(options: argparse.Namespace) -> None:
    with started(options, pairs=False) as store:
        for name, count in ("growing", ""), ("fixed", "--buckets 64"):
            store.ostore(f"keyspace create {name} {count}")
            measure_lock(store, name)


def measure_lock(store: Store, keyspace: str) -> None:
    def post(path: str, body: bytes = b"") -> dict[str, str]:
        with urllib.request.urlopen(f"{store.url('dc2')}/v1/keyspaces/{keyspace}/locks/{path}", body) as answer:
            return dict(json.load(answer))

    token, value = post("job", b'{"ttl":"30s"}')["lock"], os.urandom(1_000_000)
    with repeating(lambda number: store.call(f"/v1/keyspaces/{keyspace}/kv/{number % 32}", value), pause=0, callers=8) as puts:
        time.sleep(5)
        with repeating(lambda _: post(f"job/keep-alive?lock={token}"), pause=0.02) as renewals:
            time.sleep(10)
    print(f"{keyspace}: keep-alives beside {len(puts) / 15:.0f} puts of 1 MB a second: {describe(renewals)}")


def main() -> None:
    steps = {step.__name__: step for step in (imported, doubled, large, lock)}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--steps", nargs="+", choices=steps, default=list(steps))
    parser.add_argument("--records", type=int, default=5_000_000, help="imported: the number of records, each with a value of 100 bytes")
    parser.add_argument("--backup-every", help="imported: the interval of a backup schedule, such as 30s")
    parser.add_argument("--setting", action="append", default=[], help="passed on to every silo, as --setting=--memory-limit=256M")
    parser.add_argument("--first-port", type=int, default=17900)
    parser.set_defaults(buckets="auto")
    options = parser.parse_args()
    with servers.workspace() as options.programs:
        for name in options.steps:
            with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
                steps[name](options)
