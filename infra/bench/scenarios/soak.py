"""Churns every row of resources.py at a moderate rate on three datacenters, with encryption, backups and restarts.

dc2 and dc3 are killed and restarted in turn. dc1 runs throughout, so that a slow leak can show. The scenario plots the live heap, the resident memory,
the disk and the open files. It exits with 1 if a process ends, or if a peak of the last third is more than 10 % above that of the third before.
"""
import argparse, asyncio, collections, contextlib, itertools, pathlib, subprocess, sys, time

import gauges
from callers import Refused, optional, repeated
from resources import MIB, ROWS, Fronts, Row, numbers
from servers import Store, run, workspace

CURVES = ["live heap, MiB", "resident memory, MiB", "disk, MiB", "open files"]
COLOURS = ["#1f77b4", "#d95f02", "#1b9e77"]
SAMPLE_SECONDS, SAMPLES_PER_RESTART, BATCH = 20, 15, 3
Sample = list[list[float]]  # By datacenter, and then by curve.


async def churn(name: str, row: Row, datacenters: list[Fronts], pause: float, counts: collections.Counter[str]) -> None:
    await asyncio.sleep(pause * list(ROWS).index(name) / len(ROWS))
    for turn, fronts in enumerate(itertools.cycle(datacenters)):
        try:
            async with contextlib.AsyncExitStack() as releases:
                for _ in range(1 if name == "keyspaces" else BATCH):
                    held = await row.create(fronts, next(numbers))
                    releases.push_async_callback(repeated(held.release))
                    counts[name] += 1
                    await optional(held.use)()
                await row.wake(fronts, turn % 8)
                await asyncio.sleep(pause)
        except Refused as refusal:
            if (task := asyncio.current_task()) and task.cancelling():  # A failed release has taken the place of the cancellation.
                return
            counts[f"refusals with status {refusal.status}"] += 1
            await asyncio.sleep(pause)


def sample(store: Store, number: int) -> list[float]:
    process = store.processes[number - 1]
    if process.poll() is not None:
        sys.exit(f"dc{number} ended with {process.returncode}:\n{pathlib.Path(f'dc{number}.log').read_text()[-2000:]}")
    resident = store.usage(number)[0]
    disk = subprocess.run(["du", "-sk", f"data-dc/dc{number}"], capture_output=True).stdout  # It complains about files that are being deleted.
    return [gauges.live_heap(process.pid, store.addresses[number - 1]) / MIB, resident / MIB, int(disk.split()[0]) / 1024, gauges.descriptors(process.pid)]


def observe(store: Store, seconds: float) -> list[Sample]:
    began, samples = time.monotonic(), []
    for step in range(1, int(seconds / SAMPLE_SECONDS) + 1):
        time.sleep(max(0, began + step * SAMPLE_SECONDS - time.monotonic()))
        samples.append([sample(store, number) for number in (1, 2, 3)])
        print(f"{step * SAMPLE_SECONDS:5} s", *(" ".join(f"{value:5.0f}" for value in values) for values in samples[-1]), sep=" | ", flush=True)
        if step % SAMPLES_PER_RESTART == 0:
            index = 1 + step // SAMPLES_PER_RESTART % 2
            store.processes[index].kill()
            store.processes[index].wait()
            store.processes[index] = store.start(index)
            store.wait_until_ready(seconds=600)
    return samples


async def soak(store: Store, seconds: float, pause: float) -> list[Sample]:
    datacenters = [Fronts(store.port, number) for number in (1, 2, 3)]
    counts: collections.Counter[str] = collections.Counter()
    for name, buckets in {"tenant": 8, "etcd": 1, "consul": 1}.items():  # The fronts would choose a history of an hour, which fills throughout the run.
        await datacenters[0].http("PUT", f"/v1/keyspaces/{name}", {"buckets": buckets})
    await datacenters[0].http("PUT", "/v1/backup-schedules/main", {"every": "2m", "keep": "1h"})
    for prepare in {row.prepare for row in ROWS.values()}:
        await repeated(lambda: prepare(datacenters[0]))()
    async with asyncio.TaskGroup() as group:
        churning = [group.create_task(churn(name, row, datacenters, pause, counts)) for name, row in ROWS.items()]
        samples = await asyncio.to_thread(observe, store, seconds)
        for task in churning:
            task.cancel()
    counts["kept backups"] = len((await datacenters[0].http("GET", "/v1/backups"))["backups"])
    print(", ".join(f"{count} {name}" for name, count in counts.items()))
    if idle := [name for name in [*ROWS, "kept backups"] if counts[name] == 0]:
        sys.exit(f"There were no {', '.join(idle)}.")
    return samples


def plot(samples: list[Sample]) -> str:
    parts = [f'<text x="{660 + 45 * index}" y="20" fill="{colour}">dc{index + 1}</text>' for index, colour in enumerate(COLOURS)]
    for curve, title in enumerate(CURVES):
        top, peak = 30 + 170 * curve, max(values[curve] for each in samples for values in each)
        parts.append(f'<text x="10" y="{top - 10}">{title}: 0 to {peak:.0f}, over {len(samples) * SAMPLE_SECONDS / 60:.0f} minutes</text>')
        parts.append(f'<rect x="10" y="{top}" width="780" height="130" fill="#f4f4f4"/>')
        for index, colour in enumerate(COLOURS):
            points = (f"{10 + 780 * step / len(samples):.0f},{top + 130 * (1 - each[index][curve] / peak):.0f}" for step, each in enumerate(samples, 1))
            parts.append(f'<polyline fill="none" stroke="{colour}" points="{" ".join(points)}"/>')
    return f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 800 680" font-family="sans-serif" font-size="14">{"".join(parts)}</svg>\n'


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--minutes", type=int, default=60)
    parser.add_argument("--pause", type=float, default=10, help="seconds for which a row holds each batch")
    parser.add_argument("--plot", type=lambda path: pathlib.Path(path).resolve(), default="soak.svg")
    parser.add_argument("--first-port", type=int, default=16900, help="a multiple of 10; the next 60 ports are used")
    args = parser.parse_args()
    with workspace() as programs:
        run(programs / "cli/ostore", "encryption", "new-key", "master.key")
        pathlib.Path("backups").mkdir()
        flags = Fronts.flags(programs, args.first_port)
        flags += ["--encryption-key-file", "master.key", "--backup-key-file", "master.key", "--backup-target", "main=file:backups"]
        store = Store("dc", programs / "silo/OrleansStore.Silo", args.first_port, flags, environment={"DOTNET_GCHeapHardLimit": f"{256 * MIB:x}"})
        with contextlib.closing(store):
            store.wait_until_ready()
            print(f"For each datacenter: {'; '.join(CURVES)}")
            samples = asyncio.run(soak(store, 60 * args.minutes, args.pause))
    args.plot.write_text(plot(samples))
    third, has_grown = len(samples) // 3, False
    for (curve, title), index in itertools.product(enumerate(CURVES), range(3)):
        before, last = (max(each[index][curve] for each in part) for part in (samples[third:-third], samples[-third:]))
        print(f"dc{index + 1} {title}: {before:.0f}, then {last:.0f} ({last / before - 1:+.0%})")
        has_grown |= last > 1.1 * before
    sys.exit(1 if has_grown else 0)
