"""Shows how time and memory grow with the work of queues, on a server with a heap of 256 MiB. Exits with 1 if a load fails.

Each load runs on a new server with a quarter of its size, and then with its full size. Beside it, a lock with a time to live of 5 s is renewed every second.
"""
import argparse, asyncio, contextlib, functools, itertools, resource, shutil, sys, time
from collections.abc import Awaitable, Callable

import gauges
from callers import OVERLOAD, Caller, Refused, repeated
from resources import MIB, TENANT, Fronts, delayed_jobs
from scenarios.heap import HEAP_BYTES, run_all
from servers import Store, workspace

CALLERS, PATIENT = 32, {"OrleansStore-Timeout": "60000"}
Heap = Callable[[], Awaitable[str]]


async def timed(count: int, step: Callable[[int], Awaitable[object]], at_once: int = CALLERS) -> str:
    began = time.monotonic()
    await run_all((repeated(functools.partial(step, number)) for number in range(count)), at_once)
    return f"{time.monotonic() - began:.1f} s"


async def work_off(http: Caller, queue: str) -> int:
    """Claims up to 100 jobs, and completes them in one transaction."""
    jobs = (await http("POST", f"{TENANT}/queues/{queue}/claim", {"limit": 100, "wait": "1s", "visibility": "1h"}, PATIENT))["jobs"]
    if jobs:
        await repeated(lambda: http("POST", f"{TENANT}/txn", {"then": [{"delete": {"key": job["key"]}} for job in jobs]}, PATIENT))()
    return len(jobs)


async def many_queues(fronts: Fronts, count: int, heap: Heap) -> str:
    async def claim(number: int) -> None:
        if len((await fronts.http("POST", f"{TENANT}/queues/q{number}/claim", {}))["jobs"]) != 1:
            raise Refused(200, f"The queue q{number} has no job.")

    adding = await timed(count, lambda number: fronts.http("POST", f"{TENANT}/queues/q{number}/jobs", {"value": 1}))
    return f"a job for each in {adding}, and a claim at each in {await timed(count, claim)}; {await heap()}"


async def due_schedules(fronts: Fronts, count: int, heap: Heap) -> str:
    queues = 10
    declaring = await timed(
        count, lambda number: fronts.http("PUT", f"{TENANT}/queues/q{number % queues}/schedules/s{number}", {"every": "60s", "value": 1}))
    await asyncio.sleep(60)

    async def drain(number: int) -> None:
        done = 0
        while done < count // queues:
            done += await work_off(fronts.http, f"q{number}")

    return f"declared in {declaring}, and fired and completed in {await timed(queues, drain)}; {await heap()}"


async def waiting_claims(fronts: Fronts, count: int, heap: Heap) -> str:
    queues, refusals = count // 10, []
    await delayed_jobs(fronts, queues)

    async def claim(number: int) -> int:
        try:
            return len((await fronts.http("POST", f"{TENANT}/queues/q{number % queues}/claim", {"wait": "60s", "visibility": "1h"}))["jobs"])
        except Refused as refusal:
            if refusal.status not in OVERLOAD:
                raise
            refusals.append(refusal)
            return 0

    # This connection exists before the claims take all others.
    with contextlib.closing(Caller(fronts.http.port)) as producer:
        await producer("GET", "/health/live")
        claims = []
        for number in range(count):
            claims.append(asyncio.create_task(claim(number)))
            await asyncio.sleep(0.003)
        await asyncio.sleep(3)
        memory, refused, began = await heap(), len(refusals), time.monotonic()
        for first in range(0, count, 1000):
            puts = [{"key": f"q{job % queues}/@queue/waiting/0-{job}", "text": '{"value":1}'} for job in range(first, min(count, first + 1000))]
            await repeated(lambda: producer("POST", f"{TENANT}/batch/put", {"puts": puts}, PATIENT))()
        served = sum(await asyncio.gather(*claims))
    if served != count - refused:
        raise Refused(200, f"Only {served} of {count - refused} waiting claims got a job. {refusals[-1:]}")
    return f"{refused} were refused at once, and the others got their jobs in {time.monotonic() - began:.1f} s; {memory} while they waited"


async def completed_jobs(fronts: Fronts, count: int, heap: Heap) -> str:
    sequence = itertools.count()

    async def pass_through(_: int) -> None:
        stamp, batch = time.strftime("%Y%m%dT%H%M%S.0000000Z", time.gmtime()), next(sequence)
        puts = [{"put": {"key": f"q/@queue/waiting/{stamp}-%7B{batch:08x}%7D{job:024x}", "text": '{"value":1}'}} for job in range(100)]
        await repeated(lambda: fronts.http("POST", f"{TENANT}/txn", {"then": puts}, PATIENT))()
        await work_off(fronts.http, "q")

    working = await timed(count // 100, pass_through, at_once=4)
    while await work_off(fronts.http, "q"):
        pass
    latencies = []
    for _ in range(21):
        await fronts.http("POST", f"{TENANT}/queues/q/jobs", {"value": 1})
        began = time.monotonic()
        await fronts.http("POST", f"{TENANT}/queues/q/claim", {"visibility": "1h"})
        latencies.append(1000 * (time.monotonic() - began))
    return f"completed in {working}; then a claim takes {sorted(latencies)[10]:.1f} ms, and {max(latencies):.0f} ms at most; {await heap()}"


LOADS = {"queues": (many_queues, 10_000), "schedules": (due_schedules, 10_000), "waiting-claims": (waiting_claims, 5_000), "completed": (completed_jobs, 10**6)}


async def keep_lock(holder: Caller, token: str, slowest: list[float]) -> None:
    while True:
        began = time.monotonic()
        await holder("POST", f"{TENANT}/locks/beside/keep-alive?lock={token}")
        slowest[0] = max(slowest[0], time.monotonic() - began)
        await asyncio.sleep(1)


async def check(store: Store, name: str, count: int) -> str:
    async def heap() -> str:
        return f"live heap {await asyncio.to_thread(gauges.live_heap, store.processes[0].pid, store.address) / MIB:.0f} MiB"

    with contextlib.closing(Fronts(store.port)) as fronts, contextlib.closing(Caller(fronts.http.port)) as holder:
        await fronts.http("PUT", TENANT, {})
        slowest = [0.0]
        keeping = asyncio.create_task(keep_lock(holder, (await holder("POST", f"{TENANT}/locks/beside", {"ttl": "5s"}))["lock"], slowest))
        report = await LOADS[name][0](fronts, count, heap)
        if keeping.done():
            raise Refused(200, f"The lock was lost: {keeping.exception()}")
        keeping.cancel()
        return f"{report}; the slowest renewal of the lock took {1000 * slowest[0]:.0f} ms"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("loads", nargs="*", help=f"some of: {', '.join(LOADS)}")
    parser.add_argument("--first-port", type=int, default=16800, help="a multiple of 10; the next 60 ports are used")
    args = parser.parse_args()
    if unknown := set(args.loads) - set(LOADS):
        parser.error(f"There is no load {unknown.pop()}.")
    resource.setrlimit(resource.RLIMIT_NOFILE, 2 * resource.getrlimit(resource.RLIMIT_NOFILE)[1:])
    failures = 0
    with workspace() as programs:
        flags = Fronts.flags(programs, args.first_port)
        for name, part in itertools.product(args.loads or LOADS, (4, 1)):
            count = LOADS[name][1] // part
            store = Store(name, programs / "silo/OrleansStore.Silo", args.first_port, flags, datacenters=1,
                          environment={"DOTNET_GCHeapHardLimit": f"{HEAP_BYTES:x}"})
            with contextlib.closing(store):
                store.wait_until_ready()
                try:
                    report = asyncio.run(check(store, name, count))
                except (Refused, OSError) as failure:
                    failures += 1
                    report = f"FAILED: {failure}"
                print(f"{count} {name}: {report}", flush=True)
            shutil.rmtree(f"data-{name}")
    sys.exit(1 if failures else 0)
