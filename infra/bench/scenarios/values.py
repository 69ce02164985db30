"""Reads values of a megabyte from tables with a thousand callers at once, on a server with a heap of 256 MiB. Exits with 1 if the server ends.

Each kind of request gets three floods. A request may be refused as overload, but some must be served, and the store must accept a write afterwards.
"""
import argparse, asyncio, contextlib, os, pathlib, resource, shutil, sys
from collections.abc import Awaitable, Callable

from callers import OVERLOAD, Refused, repeated
from resources import MIB, TENANT, Fronts, text
from servers import Store, workspace

HEAP_BYTES, KEYS, CALLERS, VALUE = 256 * MIB, 150, 1000, os.urandom(1_000_000)


def key(number: int) -> str:
    return f"k{number % KEYS}"


def transaction(fronts: Fronts, number: int, *more: object) -> Awaitable[object]:
    return fronts.http("POST", f"{TENANT}/txn", {"then": [{"get": {"key": key(number)}}, *more]})


def etcd_transaction(fronts: Fronts, number: int) -> Awaitable[object]:
    steps = [{"request_range": {"key": text(key(number))}}, {"request_put": {"key": text(f"w{number}")}}]
    return fronts.etcd("POST", "/v3/kv/txn", {"success": steps})


KINDS: dict[str, Callable[[Fronts, int], Awaitable[object]]] = {
    "gets": lambda f, n: f.http("GET", f"{TENANT}/kv/{key(n)}"),
    "lists": lambda f, n: f.http("GET", f"{TENANT}/kv?prefix=k{n % 9 + 1}"),
    "batches": lambda f, n: f.http("POST", f"{TENANT}/batch/get", {"keys": [key(n + each) for each in range(4)]}),
    "one-bucket-transactions": transaction,
    "reading-transactions": lambda f, n: transaction(f, n, {"get": {"key": key(n + 7)}}),
    "writing-transactions": lambda f, n: transaction(f, n, {"put": {"key": f"w{n}", "text": "x"}}),
    "etcd-transactions": etcd_transaction,
}


async def flood(fronts: Fronts, kind: str) -> int:
    async def is_served(number: int) -> bool:
        try:
            await KINDS[kind](fronts, number)
        except Refused as refusal:
            if refusal.status not in OVERLOAD:
                raise
            return False
        return True

    return sum(await asyncio.gather(*map(is_served, range(CALLERS))))


async def check(port: int, kind: str) -> list[int]:
    def put(number: int) -> Awaitable[object]:
        if kind.startswith("etcd"):
            return fronts.etcd("POST", "/v3/kv/put", {"key": text(key(number)), "value": text(VALUE)})
        return fronts.http("PUT", f"{TENANT}/kv/{key(number)}", VALUE)

    with contextlib.closing(Fronts(port)) as fronts:
        await fronts.http("PUT", TENANT, {"buckets": 64})
        for number in range(KEYS):
            await repeated(lambda: put(number))()
        served = [await flood(fronts, kind) for _ in range(3)]
        await repeated(lambda: put(0))()
        return served


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("kinds", nargs="*", help=f"some of: {', '.join(KINDS)}")
    parser.add_argument("--first-port", type=int, default=16800, help="a multiple of 10; the next 60 ports are used")
    args = parser.parse_args()
    if unknown := set(args.kinds) - set(KINDS):
        parser.error(f"There is no kind {unknown.pop()}.")
    resource.setrlimit(resource.RLIMIT_NOFILE, 2 * resource.getrlimit(resource.RLIMIT_NOFILE)[1:])
    failures = 0
    with workspace() as programs:
        flags = Fronts.flags(programs, args.first_port)
        for kind in args.kinds or KINDS:
            store = Store(kind, programs / "silo/OrleansStore.Silo", args.first_port, flags, datacenters=1,
                          environment={"DOTNET_GCHeapHardLimit": f"{HEAP_BYTES:x}"})
            with contextlib.closing(store):
                store.wait_until_ready()
                try:
                    served = asyncio.run(check(store.port, kind))
                    failures += not any(served)
                    print(f"{kind}: served {served} of {CALLERS} each", flush=True)
                except (Refused, OSError) as failure:
                    failures += 1
                    print(f"{kind}: FAILED: {failure}\nThe log ends with: {pathlib.Path(f'{kind}1.log').read_text()[-600:]}", flush=True)
            shutil.rmtree(f"data-{kind}")
    sys.exit(1 if failures else 0)
