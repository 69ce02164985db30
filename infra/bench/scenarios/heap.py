"""Exhausts everything that a caller can create or hold, on a server with a heap of 256 MiB. Exits with 1 if a row fails.

Each row of resources.py gets a new server and two cycles. A cycle creates things until the store refuses, uses them at once, and releases them.
The process must live and log no error, the refusal must name the resource, and another keyspace must be served throughout. After the second cycle,
the live heap and the open files must return to within 10 % of their level after the first.
"""
import argparse, asyncio, contextlib, pathlib, re, resource, shutil, ssl, sys, time
from collections.abc import Iterable

import callers, gauges
from callers import DEADLINE, OVERLOAD, Caller, Refused, Step, optional, repeated
from resources import MIB, ROWS, Fronts, Held, Row, numbers
from servers import Store, run, workspace

HEAP_BYTES, USERS = 256 * MIB, 2000


class Failed(Exception):
    """The store broke a rule."""


async def run_all(steps: Iterable[Step], at_once: int) -> None:
    remaining = iter(steps)

    async def work() -> None:
        for step in remaining:
            await step()

    await asyncio.gather(*(work() for _ in range(at_once)))


async def exhaust(row: Row, fronts: Fronts) -> list[Held]:
    held: list[Held] = []
    final: list[Refused] = []
    progress = time.monotonic()

    def note(refusal: BaseException | None) -> None:
        if isinstance(refusal, Refused) and (re.search(row.refusal, str(refusal)) or refusal.status not in OVERLOAD or time.monotonic() > progress + 20):
            final.append(refusal)

    async def create() -> None:
        nonlocal progress
        while not final:
            try:
                held.append(created := await row.create(fronts, next(numbers)))
                if created.response:
                    created.response.add_done_callback(lambda task: None if task.cancelled() else note(task.exception()))
                progress = time.monotonic()
            except Refused as refusal:
                note(refusal)
                await asyncio.sleep(0.1)

    await run_all([create] * row.callers, row.callers)
    if not re.search(row.refusal, str(final[0])):
        raise Failed(f"After {len(held)}, the refusal does not say '{row.refusal}': {final[0]}")
    return held


async def serve_neighbour(port: int) -> None:
    """Uses the keyspace `default` on new connections."""
    while True:
        with contextlib.closing(Caller(port)) as caller:
            for request in [("PUT", "/v1/kv/{n}key", b"x"), ("DELETE", "/v1/kv/{n}key", b""), ("GET", "/v1/watch?key={n}key&wait=1ms", b""),
                            ("POST", "/v1/locks/{n}lock", {"ttl": "1s", "permits": 100, "wait": "10s"})]:
                try:
                    await caller(*request, {"OrleansStore-Timeout": "60000"})
                except Refused as refusal:
                    raise Failed(f"Another keyspace was not served: {request[:2]} got {refusal}") from refusal
        await asyncio.sleep(0.5)


async def cycle(row: Row, port: int) -> int:
    with contextlib.closing(Fronts(port)) as fronts:
        keyspace = f"/v1/keyspaces/{row.keyspace or 'tenant'}"

        # The first sweep of lifecycle rules loads all buckets of `default`. On a slow machine, it could fall between the two measurements.
        await repeated(lambda: fronts.http("GET", "/v1/kv?limit=1"))()
        await fronts.http("PUT", keyspace, {"buckets": row.buckets, "quotaBytes": row.quota, "quotaFileBytes": row.quota})
        await repeated(lambda: row.prepare(fronts))()
        held = await exhaust(row, fronts)

        # Without room in the quota, the store would refuse the parts of uploads unread.
        if row.keyspace:
            await repeated(lambda: fronts.http("PUT", keyspace, {"quotaBytes": 300 * MIB, "quotaFileBytes": 300 * MIB}))()
        await run_all((optional(each.use) for each in held), USERS)
        for number in range(24):
            await optional(lambda: row.wake(fronts, number))()
            await asyncio.sleep(0.1)
        fronts.close()
        await run_all((repeated(each.release) for each in held), row.callers)
        await repeated(lambda: fronts.http("DELETE", keyspace))()
        return len(held)


async def cycle_beside_neighbour(row: Row, port: int) -> int:
    work = asyncio.create_task(cycle(row, port))
    neighbours = [asyncio.create_task(serve_neighbour(port + 1))] if row.keyspace else []
    for ended in (await asyncio.wait([work, *neighbours], return_when=asyncio.FIRST_COMPLETED))[0]:
        ended.result()
    return work.result()


def measure(store: Store) -> tuple[int, int]:
    time.sleep(1)
    return gauges.live_heap(store.processes[0].pid, store.address), gauges.descriptors(store.processes[0].pid)


def check(row: Row, store: Store) -> str:
    count = asyncio.run(cycle_beside_neighbour(row, store.port))
    _, earlier, first = (measure(store) for _ in range(3))  # The third collection frees what the pools did not need between the first two.
    while any(now < 0.98 * before for before, now in zip(earlier, first)):
        earlier, first = first, measure(store)
    asyncio.run(cycle_beside_neighbour(row, store.port))
    end = time.monotonic() + DEADLINE
    while True:
        second = measure(store)
        report = f"refused after {count}; heap {first[0] / MIB:.1f} then {second[0] / MIB:.1f} MiB; open files {first[1]} then {second[1]}"
        if all(now <= 1.1 * before for before, now in zip(first, second)):
            if errors := re.findall(".* fail: .*", pathlib.Path(f"{store.name}1.log").read_text()):
                raise Failed(f"The server logged {len(errors)} errors. The first is: {errors[0]}")
            return report
        if time.monotonic() > end:
            raise Failed(report)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("rows", nargs="*", help=f"some of: {', '.join(ROWS)}")
    parser.add_argument("--first-port", type=int, default=16800, help="a multiple of 10; the next 60 ports are used")
    parser.add_argument("--embedded", action="store_true", help="use the embedded engine")
    parser.add_argument("--tls", action="store_true", help="connect with TLS")
    args = parser.parse_args()
    if unknown := set(args.rows) - set(ROWS):
        parser.error(f"There is no row {unknown.pop()}.")
    resource.setrlimit(resource.RLIMIT_NOFILE, 2 * resource.getrlimit(resource.RLIMIT_NOFILE)[1:])
    failures = 0
    with workspace() as programs:
        flags = Fronts.flags(programs, args.first_port)
        if args.tls:
            run(programs / "cli/ostore", "certificates", "tls")
            flags += ["--http-certificate", "tls/http.pem", "--http-key", "tls/http.key"]
            callers.trust = ssl.create_default_context(cafile="tls/ca.pem")
        for name in args.rows or ROWS:
            store = Store(name, programs / "silo/OrleansStore.Silo", args.first_port, [*flags, *ROWS[name].flags], datacenters=1, embedded=args.embedded,
                          scheme="https" if args.tls else "http", environment={"DOTNET_GCHeapHardLimit": f"{HEAP_BYTES:x}"})
            with contextlib.closing(store):
                store.wait_until_ready(callers.trust)
                began = time.monotonic()
                try:
                    report = check(ROWS[name], store)
                except (Failed, Refused, OSError) as failure:
                    failures += 1
                    report = f"FAILED: {failure}\nThe log ends with: {pathlib.Path(f'{name}1.log').read_text()[-600:]}"
                print(f"{name} ({time.monotonic() - began:.0f} s): {report}", flush=True)
            shutil.rmtree(f"data-{name}")
    sys.exit(1 if failures else 0)
