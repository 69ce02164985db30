"""Measures the resident memory of a key, and how soon every bucket answers after a rest and after kill -9 of all processes. dc1 leads all buckets."""
import argparse, concurrent.futures, time, urllib.request

from servers import Store, run, temporary_store, workspace


def get(store: Store, key: int) -> str:
    """Reads a key, and returns its bucket."""
    request = urllib.request.Request(f"{store.address}/v1/kv/memory/{key:09d}", headers={"OrleansStore-Timeout": "60000"})
    with urllib.request.urlopen(request) as response:
        return response.headers["OrleansStore-Bucket"]


def get_all(store: Store, keys: dict[str, int], event: str, began: float) -> None:
    with concurrent.futures.ThreadPoolExecutor(len(keys)) as pool:
        list(pool.map(lambda key: get(store, key), keys.values()))
    print(f"{len(keys)} buckets answered a linearizable get {time.monotonic() - began:.2f} s after {event}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name, default in (("keys", 1_000_000), ("value-bytes", 256), ("rest", 60), ("buckets", 64), ("first-port", 15100)):
        parser.add_argument(f"--{name}", type=int, default=default)
    args = parser.parse_args()
    with workspace() as programs, temporary_store(programs, args.first_port, "--buckets", str(args.buckets), "--primary", "dc1") as store:
        time.sleep(min(10, args.rest))
        empty = [store.usage(number)[0] for number in (1, 2, 3)]
        load = f"bench get --keys {args.keys} --value-size {args.value_bytes} --prefix memory/ --duration 1s --warm-up 0s --endpoints {store.address}"
        run(programs / "cli/ostore", *load.split())
        busy = [store.usage(number)[0] for number in (1, 2, 3)]
        keys = {get(store, key): key for key in range(min(args.keys, 16 * args.buckets))}
        time.sleep(args.rest)
        for number, (before, loaded) in enumerate(zip(empty, busy), 1):
            rested = store.usage(number)[0]
            print(f"dc{number}: {before >> 20} MiB empty, {loaded >> 20} loaded, {rested >> 20} rested: {(rested - before) // args.keys} bytes per key")
        get_all(store, keys, "the rest", time.monotonic())
        store.close()
        began = time.monotonic()
        store.processes = [store.start(index) for index in range(3)]
        store.wait_until_ready()
        get_all(store, keys, "all processes were killed", began)
