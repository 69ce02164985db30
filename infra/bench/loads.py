"""Measures a load on several systems in turn, with its cost in the servers."""
import dataclasses, re, statistics, sys
from collections.abc import Callable

from servers import Servers, Store, run

Sample = tuple[int, float, float]  # The number of requests, and their p50 and p99 in ms.


@dataclasses.dataclass
class Side:
    title: str
    servers: Servers
    load: Callable[[str, int], Sample]  # Runs a case for some seconds.

    def cost(self) -> tuple[float, float]:
        return self.servers.processor_seconds() * 1e6, self.servers.allocated_bytes() if isinstance(self.servers, Store) else 0

    def measure(self, case: str, seconds: int) -> list[float]:
        self.load(case, 1)  # Buckets may have fallen asleep while the other sides were measured.
        before = self.cost()
        count, p50, p99 = self.load(case, seconds)
        if count == 0:
            sys.exit(f"{self.title} completed no request of '{case}' in {seconds} s. Use longer rounds or a quieter machine.")
        return [count / seconds, p50, p99, *((end - begin) / count for begin, end in zip(before, self.cost()))]


def wrk(address: str, callers: int, seconds: int, *arguments: object, threads: int = 1) -> Sample:
    """Runs load.lua. Any failed request ends the run."""
    options = f"-t{min(threads, callers)} -c{callers} -d{seconds}s --timeout 30s --latency -s load.lua"
    report = run("wrk", *options.split(), address, "--", *map(str, arguments))
    if re.search("Non-2xx|Socket errors", report):
        sys.exit(f"The load had errors:\n{report}")
    p50, p99 = (float(number) * {"us": 0.001, "ms": 1, "s": 1000}[unit] for number, unit in re.findall(r" (?:50|99)% +([\d.]+)(\w+)", report))
    return int(re.findall(r"(\d+) requests in", report)[0]), p50, p99


def compare(sides: list[Side], cases: list[str], rounds: int, seconds: int) -> None:
    """Prints the medians of the rounds. The last side is the reference of the ratios."""
    results: dict[tuple[str, str], list[list[float]]] = {(case, side.title): [] for case in cases for side in sides}
    for number in range(1, rounds + 1):
        for side in sides:
            for case in cases:
                results[case, side.title].append(figures := side.measure(case, seconds))
                print(f"round {number}, {case}, {side.title}: {figures[0]:.0f}/s", file=sys.stderr)
    medians = {row: [statistics.median(column) for column in zip(*turns)] for row, turns in results.items()}
    print("| case | system | requests/s | ratio | p50 ms | p99 ms | µs of processor time | allocated bytes |\n" + "|---" * 8 + "|")
    for (case, title), (rate, p50, p99, processor, allocated) in medians.items():
        ratio = rate / medians[case, sides[-1].title][0]
        print(f"| {case} | {title} | {rate:.0f} | {ratio:.2f} | {p50:.2f} | {p99:.2f} | {processor:.0f} | {round(allocated) or ''} |")
