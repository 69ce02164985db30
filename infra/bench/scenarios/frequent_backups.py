"""Measures frequent backups to a folder. Each step starts its own store, whose records have 256 random bytes and are in tables.

  changes  60 backups of 300,000 records, after 0.1 % of them changed. It then restores the first and the last backup with --memory-limit 256M.
  load     A schedule of 30 s on --records records under 1,000 scattered puts a second. It ends with a doubling of the buckets.
  rate     The highest rate of puts in three datacenters, in turn without and with a schedule of 30 s.
  hold     The slowest put during each of 20 backups, in three datacenters that are 80 ms apart.
  many     Lists and prunes 2,880 backups.
"""
import argparse, base64, concurrent.futures, contextlib, datetime, http.client, json, os, pathlib, random, re, statistics, time
from collections.abc import Iterator
from typing import Any

from delays import delayed
from scenarios.backup import digest, load
from servers import Store, processor_seconds, run, until, workspace

RECORD_BYTES = 280
PROXY_OFFSET = 30


class Session:
    """A store with the backup target main."""

    def __init__(self, store: Store, programs: pathlib.Path) -> None:
        self.store, self.ostore = store, [programs / "cli" / "ostore", "--endpoints", store.address, "--timeout", "60s"]

    def call(self, method: str, path: str, body: object = None) -> Any:
        with contextlib.closing(http.client.HTTPConnection(self.store.address.removeprefix("http://"))) as connection:
            connection.request(method, f"/v1/{path}", None if body is None else json.dumps(body))
            response = connection.getresponse()
            text = response.read()
        if response.status >= 300:
            raise OSError(f"{method} {path}: {text!r}")
        return json.loads(text or "null")

    def perform(self, path: str, body: object = None) -> Any:
        operation = self.call("POST", path, body)
        while "ended" not in operation:
            operation = self.call("GET", f"backup-operations/{operation['id']}?wait=2s")
        if "error" in operation:
            raise OSError(f"{path}: {operation['error']}")
        return operation

    def change(self, count: int, among: int) -> None:
        puts = [{"put": {"key": f"key-{number:07}", "value": base64.b64encode(os.urandom(256)).decode()}} for number in random.sample(range(among), count)]
        for first in range(0, count, 50):
            self.call("POST", "txn", {"then": puts[first:first + 50]})

    def schedule(self, every: str) -> None:
        self.call("PUT", "backup-schedules/main", {"every": every, "keep": "24h"})

    def await_first_backup(self) -> None:
        until("the first backup and its verification", lambda: any("verified" in backup for backup in self.list_backups()), seconds=900)

    def list_backups(self) -> list[Any]:
        return self.call("GET", "backups?limit=10000")["backups"][::-1]

    def read_bytes(self) -> int:
        return sum(int(pathlib.Path(f"/proc/{process.pid}/io").read_text().split()[1]) for process in self.store.processes)

    def peak_mebibytes(self) -> int:
        return int(re.findall(r"VmHWM:\s+(\d+)", pathlib.Path(f"/proc/{self.store.processes[0].pid}/status").read_text())[0]) // 1024


@contextlib.contextmanager
def serve(name: str, programs: pathlib.Path, port: int, *flags: str, datacenters: int = 1, proxy_offset: int = 0) -> Iterator[Session]:
    target = ["--backup-target", f"main=file:backups-{name.split('-')[0]}"]
    server = programs / "silo" / "OrleansStore.Silo"
    with contextlib.closing(Store(name, server, port, [*target, *flags], datacenters=datacenters, proxy_offset=proxy_offset)) as store:
        store.wait_until_ready()
        yield Session(store, programs)


def changes(programs: pathlib.Path, args: argparse.Namespace) -> None:
    records, runs = 300_000, []
    with serve("changes", programs, args.first_port, "--write-buffer", "8MiB") as session:
        load(session.ostore, (f"key-{number:07}" for number in range(records)))
        session.schedule("5m")
        session.await_first_backup()
        for _ in range(60):
            session.change(records // 1000, records)
            before = session.read_bytes(), processor_seconds(session.store.processes), time.monotonic()
            session.perform("backups")
            runs.append((session.read_bytes() - before[0], processor_seconds(session.store.processes) - before[1], time.monotonic() - before[2]))
        backups, expected = session.list_backups(), digest(session.ostore)
    manifests = statistics.mean(path.stat().st_size for path in pathlib.Path("backups-changes").glob("*/manifests/*"))
    read, processor, seconds = (statistics.fmean(column) for column in zip(*runs))
    written = statistics.mean(backup["writtenBytes"] for backup in backups[1:]) + manifests
    print(f"The first backup wrote {backups[0]['writtenBytes'] / 1e6:.1f} MB. A later one read {read / 1e6:.2f} MB, wrote {written / 1e6:.2f} MB, "
          f"and took {seconds:.2f} s and {processor:.2f} s of processor time.", flush=True)
    for name, backup in ("first", backups[0]), ("last", backups[-1]):
        with serve(f"changes-{name}", programs, args.first_port, "--memory-limit", "256M") as session:
            began = time.monotonic()
            run(*session.ostore, "restore", backup["id"])
            print(f"Restoring the {name} backup took {time.monotonic() - began:.1f} s and at most {session.peak_mebibytes()} MiB.", flush=True)
            if name == "last" and digest(session.ostore) != expected:
                raise SystemExit("The restored records differ from the original ones.")


def under_load(programs: pathlib.Path, args: argparse.Namespace) -> None:
    with serve("load", programs, args.first_port, "--memory-limit", "2G") as session:
        load(session.ostore, (f"key-{number:07}" for number in range(args.records)))
        session.schedule("30s")
        session.await_first_backup()
        first, began, puts = len(session.list_backups()) + 1, time.monotonic(), 0
        while time.monotonic() - began < args.seconds:
            session.change(100, args.records)
            puts += 100
            time.sleep(max(0, began + puts / 1000 - time.monotonic()))
        backups = session.list_backups()[first:]
        runs = [each for each in session.call("GET", "backup-operations")["operations"] if each.get("backup") in {backup["id"] for backup in backups}]
        took = sorted(seconds_of(each["ended"]) - seconds_of(each["started"]) for each in runs)
        gap = max(seconds_of(later["ended"]) - seconds_of(earlier["started"]) for later, earlier in zip(runs, runs[1:]))
        rate = puts / (time.monotonic() - began)
        factor = statistics.mean(backup["writtenBytes"] for backup in backups) / (30 * rate * RECORD_BYTES)
        print(f"At {rate:.0f} puts/s, {len(runs)} runs took {statistics.median(took):.1f} s in the median and at most {took[-1]:.1f} s. They wrote "
              f"{factor:.1f} times the changed bytes, and the newest backup was never older than {gap:.0f} s.", flush=True)
        began = time.monotonic()
        run(*session.ostore, "keyspace", "split", "default", "--buckets", "128", "--wait", "10m")
        print(f"A doubling took {time.monotonic() - began:.0f} s.", flush=True)


def seconds_of(text: str) -> float:
    return datetime.datetime.fromisoformat(text).timestamp()


def rate(programs: pathlib.Path, args: argparse.Namespace) -> None:
    with serve("rate", programs, args.first_port, datacenters=3) as session:
        def measure(seconds: int) -> float:
            report = json.loads(run(*session.ostore, "bench", "put", "--duration", f"{seconds}s", "--warm-up", "0s", "--json"))
            return report["operationsPerSecond"]

        measure(40)
        session.schedule("30s")
        session.await_first_backup()
        ratios = []
        for _ in range(args.rounds):
            scheduled = measure(30)
            session.call("DELETE", "backup-schedules/main")
            ratios.append(scheduled / measure(15))
            session.schedule("30s")
            time.sleep(10)
        print(f"With the schedule, puts reach {', '.join(f'{ratio:.2f}' for ratio in ratios)} of their rate.", flush=True)


def hold(programs: pathlib.Path, args: argparse.Namespace) -> None:
    links = delayed([args.first_port + 20 + number for number in (1, 2, 3)], PROXY_OFFSET, 0.08)
    with links, serve("hold", programs, args.first_port, datacenters=3, proxy_offset=PROXY_OFFSET) as session, concurrent.futures.ThreadPoolExecutor() as pool:
        def time_put() -> float:
            began = time.monotonic()
            session.change(1, 5000)
            return 1000 * (time.monotonic() - began)

        session.change(5000, 5000)
        session.schedule("5m")
        session.await_first_backup()
        usual, slowest = statistics.median(time_put() for _ in range(100)), []
        for _ in range(20):
            backup, times = pool.submit(session.perform, "backups"), []
            while not backup.done():
                times.append(time_put())
            backup.result()
            slowest.append(max(times))
        print(f"A put takes {usual:.0f} ms. The slowest one during a backup took {statistics.median(slowest):.0f} ms in the median, "
              f"and at most {max(slowest):.0f} ms.", flush=True)


def many(programs: pathlib.Path, args: argparse.Namespace) -> None:
    with serve("many", programs, args.first_port, "--buckets", "4") as session:
        session.change(1000, 1000)
        session.schedule("5m")
        session.await_first_backup()
        for _ in range(2880):
            session.change(4, 1000)
            session.perform("backups")
        for command in ["backup", "list"], ["backup", "prune", "--keep", "24h"], ["backup", "prune", "--keep", "0h"]:
            began = time.monotonic()
            run(*session.ostore, *command)
            print(f"'{' '.join(command)}' took {time.monotonic() - began:.1f} s, with a peak of {session.peak_mebibytes()} MiB in the server.", flush=True)


def main() -> None:
    steps = {"changes": changes, "load": under_load, "rate": rate, "hold": hold, "many": many}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--steps", nargs="+", choices=steps, default=list(steps))
    for name, default in ("records", 5_000_000), ("seconds", 600), ("rounds", 3), ("first-port", 16300):
        parser.add_argument(f"--{name}", type=int, default=default)
    args = parser.parse_args()
    with workspace() as programs:
        for step in args.steps:
            steps[step](programs, args)
