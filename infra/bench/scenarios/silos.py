"""Grows, shrinks and damages datacenters of several silos with local disks, and prints what operators and callers notice.

  grow     fills the store, grows dc1 from one silo to three, and then removes its founding silo
  kill     kills each silo of 3 x 2 in turn
  rebuild  kills a silo of 3 x 2 and deletes its folder
  restart  kills all silos of 3 x 2 and starts five, once for each missing silo
  rate     compares the puts of 3 x 2 and 3 x 1; it needs wrk
  volumes  stores more in three silos than the volume of one holds; it needs the permission to mount tmpfs

The changes of grow and rebuild run beside `ostore verify`. The exit code is 1 if a history is wrong or a step does not complete.
"""
import argparse, concurrent.futures, contextlib, functools, json, os, pathlib, shutil, subprocess, sys, tempfile, threading, time, urllib.request
from collections.abc import Callable, Iterator
from typing import Any

import loads, servers
from scenarios.builds import LOAD, REQUESTS
from servers import until

RECORD_BYTES, FILE_BYTES = 50_000, 500_000
PROBE_KEYS = 400  # Enough to reach nearly all of the 64 buckets.
DATACENTERS = ["dc1", "dc2", "dc3"]


def in_parallel(count: int, action: Callable[[int], object]) -> None:
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        list(pool.map(action, range(count)))


class Store(servers.Servers):
    """Three datacenters to which silos can be added. It uses 30 ports, and the folder NAME/SILO for each silo."""

    def __init__(self, name: str, programs: pathlib.Path, port: int, buckets: int | str, flags: list[str]) -> None:
        super().__init__(name, [], [])
        self.programs, self.port, self.flags = programs, port, flags
        self.names: list[str] = []
        for own in DATACENTERS:
            remotes = ",".join(f"{other}=127.0.0.1:{port + 20 + i}" for i, other in enumerate(DATACENTERS) if other != own)
            self.launch(own, "--remotes", remotes, "--buckets", str(buckets))

    def launch(self, silo: str, *flags: str) -> None:
        port = self.port + len(self.names)
        ports = ["--http", f"127.0.0.1:{port}", "--silo-port", f"{port + 10}", "--gateway-port", f"{port + 20}"]
        self.commands.append([self.programs / "silo/OrleansStore.Silo", "--datacenter", silo[:3], "--data", f"{self.name}/{silo}", *ports, *flags, *self.flags])
        self.processes.append(self.start(len(self.names)))
        self.names.append(silo)

    def add(self, *silos: str) -> None:
        for silo in silos:
            self.launch(silo, "--silo", silo, "--seed", f"127.0.0.1:{self.port + 20 + self.names.index(silo[:3])}")
        self.settle()

    def kill(self, *silos: str) -> None:
        processes = [self.processes[self.names.index(silo)] for silo in silos]
        for process in processes:
            process.kill()
        for process in processes:
            process.wait()

    def restart(self, *silos: str) -> None:
        for index in map(self.names.index, silos):
            self.processes[index] = self.start(index)

    def url(self, silo: str) -> str:
        return f"http://127.0.0.1:{self.port + self.names.index(silo)}"

    def call(self, path: str, put: bytes | None = None, through: str = "dc2") -> Any:
        with urllib.request.urlopen(urllib.request.Request(self.url(through) + path, put, method="PUT" if put else "GET"), timeout=30) as answer:
            return json.load(answer) if "json" in answer.headers.get_content_type() else answer.read() or True

    def ostore(self, arguments: str, through: tuple[str, ...] = ("dc2", "dc3")) -> Any:
        endpoints = ",".join(map(self.url, through))
        return json.loads(servers.run(self.programs / "cli/ostore", *arguments.split(), "--endpoints", endpoints, "--timeout", "10s", "--output", "json"))

    def silos(self, datacenter: str = "") -> list[dict[str, Any]]:
        return [silo for silo in self.call("/v1/topology/silos")["silos"] if silo["datacenter"].startswith(datacenter)]

    def copies(self, silo: str) -> set[pathlib.Path]:
        """Lists the block files of `fill` in a silo's folder. They are recognized by their size, which those of `ostore verify` rarely have."""
        found = set()
        for folder, _, names in os.walk(f"{self.name}/{silo}"):
            for path in (pathlib.Path(folder, name) for name in names if name.find(".") == 32):
                with contextlib.suppress(FileNotFoundError):  # The copy has just moved.
                    found |= {path} if 0 <= path.stat().st_size - FILE_BYTES < 1000 else set()
        return found

    def settle(self) -> None:
        for silo in self.names:
            until(f"{silo} to be ready", functools.partial(self.call, "/health/ready", through=silo))
        until("the replicas", lambda: all(silo["state"] == "active" and silo["reachable"] and not silo["movesLeft"] for silo in self.silos()))

    def fill(self, megabytes: int) -> None:
        """Stores that much in records, and the same again in files."""
        for route, size in ("kv", RECORD_BYTES), ("files", FILE_BYTES):
            in_parallel(megabytes * 10**6 // size, lambda i: until("a put", lambda: self.call(f"/v1/{route}/ballast-{i}", os.urandom(size))))

    @contextlib.contextmanager
    def verified(self, *through: str) -> Iterator[None]:
        """Runs `ostore verify` round after round while the block runs."""
        rounds, done = [], threading.Event()

        def verify() -> None:
            while not done.is_set():
                rounds.append(self.ostore("verify --clients 12 --rate 100 --duration 20s", through))

        with concurrent.futures.ThreadPoolExecutor() as pool:
            verifying = pool.submit(verify)
            try:
                until("the load", lambda: verifying.done() or self.call("/v1/count?prefix=verify-")["count"] > 20)
                yield
            finally:
                done.set()
            verifying.result()
        kinds = [kind for each in rounds for kind in each["latencyMs"].values()]
        print(f"  {sum(each['operations'] for each in rounds)} operations were linearizable, {sum(kind['failed'] + kind['unknown'] for kind in kinds)} failed, "
              f"and the longest took {max(kind['max'] for kind in kinds):.0f} ms")


@contextlib.contextmanager
def started(options: argparse.Namespace, *flags: str, pairs: bool = True, name: str = "store", offset: int = 0) -> Iterator[Store]:
    with contextlib.closing(Store(name, options.programs, options.first_port + offset, options.buckets, [*flags, *options.setting])) as store:
        try:
            store.settle()
            store.add(*(f"{datacenter}-2" for datacenter in DATACENTERS if pairs))
            yield store
        except SystemExit:
            for number, silo in enumerate(store.names, 1):
                print(f"The log of {silo} ends with:", *pathlib.Path(f"{name}{number}.log").read_text().splitlines()[-15:], sep="\n", file=sys.stderr)
            raise


def unevenness(amounts: list[int]) -> float:
    return max(abs(amount * len(amounts) / max(1, sum(amounts)) - 1) for amount in amounts)


def grow(options: argparse.Namespace) -> None:
    with started(options, pairs=False) as store:
        store.fill(options.megabytes)
        names, original, seen = ["dc1", "dc1-2", "dc1-3"], store.copies("dc1"), set()
        with store.verified("dc1", "dc2", "dc3"):
            began = changed = time.monotonic()
            store.add(*names[1:])
            last = None
            while last is None or time.monotonic() - changed < options.rest:
                silos, copies = store.silos("dc1"), [store.copies(name) for name in names]
                seen.update(*copies)
                if (state := ([(silo["replicas"], silo["movesLeft"], silo["receivedBytes"]) for silo in silos], copies)) != last:
                    last, changed = state, time.monotonic()
                if changed - began > 600:
                    sys.exit("Data still moves after ten minutes.")
                time.sleep(2)
            sizes = [silo["bytes"] for silo in silos]
            print(f"dc1 grew to three silos in {changed - began:.0f} s, and nothing moved in the next {options.rest} s")
            for kind, shares, moved in [("records", sizes, sum(silo["receivedBytes"] for silo in silos) / sum(sizes)),
                                        ("files", list(map(len, copies)), len(seen - original) / len(original))]:
                print(f"  {kind} are within {unevenness(shares):.0%} of even, and {moved / (2 / 3):.2f} times the necessary bytes moved")
        with store.verified("dc1-2", "dc2", "dc3"):
            began = time.monotonic()
            store.ostore("silo remove dc1 --wait 10m", through=("dc1",))
            store.kill("dc1")
            print(f"the founding silo was removed in {time.monotonic() - began:.0f} s")
        store.ostore("file check")


def longest_put(store: Store, through: str, end: float, caller: int) -> float:
    """Puts until the end, and returns the longest time that one took, including its retries."""
    longest, key = 0.0, caller * 50
    while (began := time.monotonic()) < end:
        until("a put", lambda: store.call(f"/v1/kv/probe-{key % PROBE_KEYS}", b"x", through))
        longest, key = max(longest, time.monotonic() - began), key + 1
        time.sleep(0.02)
    return longest


def kill(options: argparse.Namespace) -> None:
    with started(options) as store:
        for victim in store.names[:options.victims]:
            others = [silo for silo in store.names if silo != victim]
            in_parallel(PROBE_KEYS, lambda i: until("a put", lambda: store.call(f"/v1/kv/probe-{i}", b"x", others[i % 5])))
            until("ok-to-stop", lambda: store.call(f"/v1/silos/{victim}/stop-advice")["okToStop"])
            with concurrent.futures.ThreadPoolExecutor(10) as pool:
                callers = [pool.submit(longest_put, store, others[i % 5], time.monotonic() + 1 + options.outage, i) for i in range(10)]
                time.sleep(1)
                store.kill(victim)
            print(f"kill -9 of {victim}: the longest put through the other silos took {max(each.result() for each in callers):.2f} s")
            store.restart(victim)
            store.settle()


def rebuild(options: argparse.Namespace) -> None:
    with started(options, "--silo-absence", "20s") as store:
        store.fill(options.megabytes)
        replicas, files = sum(silo["replicas"] for silo in store.silos("dc1")), options.megabytes * 10**6 // FILE_BYTES
        with store.verified("dc1", "dc2", "dc3"):
            store.kill("dc1-2")
            began = time.monotonic()
            shutil.rmtree("store/dc1-2")
            until("the replicas", lambda: [(silo["replicas"], silo["movesLeft"]) for silo in store.silos("dc1")] == [(replicas, 0), (0, 0)])
            records = time.monotonic() - began
            until("the blocks", lambda: len(store.copies("dc1")) >= files)
            print(f"after the loss of dc1-2, dc1 had all replicas again in {records:.0f} s, and all blocks in {time.monotonic() - began:.0f} s")
        store.ostore("file check")


def restart(options: argparse.Namespace) -> None:
    with started(options) as store:
        value = b"first"
        in_parallel(PROBE_KEYS, lambda i: until("a put", lambda: store.call(f"/v1/kv/probe-{i}", value)))
        for missing in store.names[:options.victims]:
            others = [silo for silo in store.names if silo != missing]
            store.kill(*store.names)
            began = time.monotonic()
            store.restart(*others)
            in_parallel(PROBE_KEYS, lambda i: until("a get", lambda: store.call(f"/v1/kv/probe-{i}", through=others[i % 5]) == value))
            value = missing.encode()
            in_parallel(PROBE_KEYS, lambda i: until("a put", lambda: store.call(f"/v1/kv/probe-{i}", value, others[i % 5])))
            print(f"without {missing}, the five others had served {PROBE_KEYS} gets and puts after {time.monotonic() - began:.0f} s")


def rate(options: argparse.Namespace) -> None:
    def side(title: str, store: Store) -> loads.Side:
        loads.wrk(store.url("dc1"), 64, options.warm_up)
        return loads.Side(title, store, lambda _, seconds: loads.wrk(store.url("dc1"), 64, seconds))

    pathlib.Path("load.lua").write_text(LOAD % (20_000, REQUESTS["put"]))
    with started(options) as pairs, started(options, pairs=False, name="single", offset=30) as single:
        loads.compare([side("3 x 2", pairs), side("3 x 1", single)], ["put"], options.rounds, options.seconds)


def volumes(options: argparse.Namespace) -> None:
    names = ["dc1", "dc1-2", "dc1-3"]
    with contextlib.ExitStack() as stack:
        for folder in (pathlib.Path("store", name).resolve() for name in names):
            folder.mkdir(parents=True)
            mount = subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={options.volume}m", "tmpfs", folder], capture_output=True, text=True)
            if mount.returncode != 0:
                print(f"volumes is skipped, because tmpfs cannot be mounted: {mount.stderr.strip()}")
                return
            stack.callback(servers.run, "umount", folder)
        store = stack.enter_context(started(options, pairs=False))
        store.add(*names[1:])
        store.fill(megabytes := options.volume * 2 // 3)

        def held() -> int:
            return sum(silo["bytes"] for silo in store.silos("dc1")) + sum(len(store.copies(name)) for name in names) * FILE_BYTES

        until("dc1 to hold everything", lambda: held() >= 2 * megabytes * 10**6)
        store.ostore("file check")
        used = ", ".join(f"{shutil.disk_usage(f'store/{name}').used >> 20}" for name in names)
        print(f"dc1 holds {held() >> 20} MiB of records and files on three volumes of {options.volume} MiB, of which {used} MiB are used")


def main() -> None:
    steps = {step.__name__: step for step in (grow, kill, rebuild, restart, rate, volumes)}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--steps", nargs="+", choices=steps, default=list(steps))
    parser.add_argument("--megabytes", type=int, default=200, help="grow, rebuild: the size of the records, and that of the files")
    parser.add_argument("--buckets", type=int, default=64)
    parser.add_argument("--rest", type=int, default=60, help="grow: for how many seconds nothing may move")
    parser.add_argument("--victims", type=int, default=6, help="kill, restart: how many of the six silos take their turn")
    parser.add_argument("--outage", type=int, default=6, help="kill: for how many seconds a silo stays down")
    parser.add_argument("--volume", type=int, default=1024, help="volumes: the size of each in MiB")
    parser.add_argument("--warm-up", type=int, default=40, help="rate: the seconds of puts before the first round")
    parser.add_argument("--rounds", type=int, default=5, help="rate: the number of rounds")
    parser.add_argument("--seconds", type=int, default=4, help="rate: the length of a round")
    parser.add_argument("--setting", action="append", default=[], help="passed on to every silo, as --setting=--copy-rate=5M")
    parser.add_argument("--first-port", type=int, default=17700)
    options = parser.parse_args()
    with servers.workspace() as options.programs:
        for name in options.steps:
            with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
                steps[name](options)
