"""Times the operations that read or write many records, in a small and in a large keyspace of three datacenters. Each record has 1,000 bytes.

After the import, random records are overwritten. The watch delivers those changes, and the reads of the past look behind them.
The exit code is 1 if an operation fails or misses a record.
"""
import argparse, contextlib, datetime, json, os, pathlib, random, sys, tempfile, time
from collections.abc import Callable, Iterable

import servers
from scenarios.silos import DATACENTERS, Store, started

ORDERS = "/v1/keyspaces/orders"
VALUE_BYTES = 1000
MIN_CHANGES, MAX_LISTED, GETS = 10_000, 200_000, 500


def key_of(number: int) -> str:
    return f"order/{number:08}"


def write_records(numbers: Iterable[int]) -> None:
    with open("records.ndjson", "w", encoding="utf-8") as file:
        for number in numbers:
            print(json.dumps({"key": key_of(number), "text": random.randbytes(VALUE_BYTES // 2).hex()}), file=file)


def report(what: str, count: int, action: Callable[[], object]) -> None:
    began = time.monotonic()
    action()
    seconds = time.monotonic() - began
    print(f"  {what:22} {count:9,} records in {seconds:6.1f} s, {count / seconds:7,.0f} a second", flush=True)


def read_list(store: Store, count: int, query: str = "") -> None:
    listed, path = 0, f"{ORDERS}/kv?end={key_of(count)}&values=true&limit=1000{query}"
    page = {"next": ""}
    while page["next"] is not None:
        page = store.call(f"{path}&cursor={page['next']}" if page["next"] else path)
        listed += len(page["items"])
    if listed != count:
        sys.exit(f"The list had {listed} of {count} records.")


def read_changes(store: Store, token: str, count: int) -> None:
    while count > 0:
        page = store.call(f"{ORDERS}/watch?prefix=order/&values=true&wait=10s&from={token}")
        if not page["events"]:
            sys.exit(f"The watch missed {count} changes.")
        token, count = page["next"], count - sum(len(event.get("changes", [])) for event in page["events"])


def disk_bytes(store: Store) -> int:
    total = 0
    for path in pathlib.Path(store.name, "dc1").rglob("*"):
        with contextlib.suppress(FileNotFoundError):  # A merge has just replaced the file.
            total += path.stat().st_size
    return total


def resting_bytes(store: Store) -> int:
    """Returns the size of a server's folder once its flushes and merges have ended."""
    sizes = [disk_bytes(store)]
    while len(sizes) < 5 or max(sizes[-5:]) - min(sizes[-5:]) > 1 << 20:
        time.sleep(1)
        sizes.append(disk_bytes(store))
    return sizes[-1]


def measure(store: Store, count: int, overwrites: int) -> None:
    def load() -> None:
        store.ostore("import records.ndjson --keyspace orders", tuple(DATACENTERS))

    store.ostore("keyspace create orders")
    write_records(range(count))
    report("import", count, load)
    past = f"at={datetime.datetime.now(datetime.UTC):%Y-%m-%dT%H:%M:%S.%fZ}"
    token = store.call(f"{ORDERS}/watch?prefix=order/&wait=1ms")["next"]
    changed, listed = random.sample(range(count), max(MIN_CHANGES, count // 10)), min(count, MAX_LISTED)
    keys = map(key_of, changed[:GETS])
    write_records(changed)
    report("overwrite at random", len(changed), load)
    report("list", listed, lambda: read_list(store, listed))
    report("list of the past", listed, lambda: read_list(store, listed, f"&{past}"))
    report("one key of the past", GETS, lambda: [store.call(f"{ORDERS}/kv?start={key}&end={key}%00&values=true&{past}") for key in keys])
    report("watch from a token", len(changed), lambda: read_changes(store, token, len(changed)))
    report("export", count, lambda: servers.run(store.programs / "cli/ostore", "export", "export.ndjson", "-k", "orders", "--endpoints", store.url("dc2")))
    report("backup", count, lambda: store.ostore("backup create"))
    backup = store.call("/v1/backups")["backups"][0]["id"]
    for number in range(1, overwrites + 1):
        write_records(random.sample(range(count), count))
        report(f"overwrite all, {number}", count, load)
        busy, resting = (size(store) / count / VALUE_BYTES for size in (disk_bytes, resting_bytes))
        print(f"  A server's disk has {busy:.2f} times the size of the values, and {resting:.2f} times after its merges.", flush=True)
    report("restore", count, lambda: store.ostore(f"restore {backup} --keyspace orders --as restored"))
    if (restored := store.call("/v1/keyspaces/restored/count")["count"]) != count:
        sys.exit(f"The restore brought back {restored} of {count} records.")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--records", type=int, nargs="+", default=[20_000, 1_000_000], help=f"one store for each number, from {MIN_CHANGES:,} to a million")
    parser.add_argument("--overwrites", type=int, default=0, help="how often to overwrite all records, and to measure the disk")
    parser.add_argument("--setting", action="append", default=[], help="passed on to every silo, as --setting=--memory-limit=256M")
    parser.add_argument("--first-port", type=int, default=17950)
    parser.set_defaults(buckets="auto")
    options = parser.parse_args()
    if not all(MIN_CHANGES <= count <= 1_000_000 for count in options.records):
        parser.error(f"--records must be from {MIN_CHANGES:,} to a million, so that they fit one bucket.")
    with servers.workspace() as options.programs:
        for count in options.records:
            print(f"{count:,} records", flush=True)
            with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
                with started(options, "--backup-target", f"main=file:{os.getcwd()}/backups", pairs=False) as store:
                    measure(store, count, options.overwrites)
