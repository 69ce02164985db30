"""The loads that the store and etcd are compared with. Each request has the same keys and values for both."""
import base64, dataclasses, functools, itertools, json, random
from collections.abc import Callable, Iterable
from typing import NamedTuple

MAX_VARIANTS = 200_000
ZIPF_EXPONENT = 0.99  # As in YCSB.
MARK = "/@@"  # Only the keys of watched puts contain this, so watchers can count their events without parsing them.


class Request(NamedTuple):
    rest: bytes
    method: str
    message: bytes


class Watchers(NamedTuple):
    callers: int
    request: Callable[[int], Request]
    per_put: int


class Load(NamedTuple):
    callers: int
    request: Callable[[int], Request]
    is_spread: bool = False  # Whether the callers use all three servers.
    is_busy: bool = False  # Whether 16 further callers put records meanwhile.
    watchers: Watchers | None = None
    variants: int = 2000


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number % 128 + 128]) + varint(number // 128)


def field(number: int, content: str | bytes) -> bytes:
    """Encodes a field of protobuf that has a length."""
    data = content.encode() if isinstance(content, str) else content
    return bytes([number << 3 | 2]) + varint(len(data)) + data


def http(method: str, target: str, body: str = "") -> bytes:
    return f"{method} /v1/{target} HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode()


def random_value(size: int) -> str:
    return base64.urlsafe_b64encode(random.randbytes(size))[:size].decode()


def put(key: str, size: int) -> Request:
    value = random_value(size)
    return Request(http("PUT", f"kv/{key}", value), "KV/Put", field(1, key) + field(2, value))


def get(key: str) -> Request:
    return Request(http("GET", f"kv/{key}"), "KV/Range", field(1, key))


def watch(prefix: str) -> Request:
    return Request(http("GET", f"watch?prefix={prefix}"), "Watch/Watch", field(1, field(1, prefix) + field(2, prefix[:-1] + "0")))


@dataclasses.dataclass
class Records:
    """The records that both systems hold."""
    count: int
    value_bytes: int

    def key_of(self, number: int) -> str:
        return f"k/{number // 10:0{len(str(self.count)) - 1}d}/{number % 10}"

    def put_any(self, _: int) -> Request:
        return put(self.key_of(random.randrange(self.count)), self.value_bytes)

    def get_any(self, _: int) -> Request:
        return get(self.key_of(random.randrange(self.count)))

    def list_ten(self, _: int) -> Request:
        first = random.randrange(self.count // 10 - 1) * 10
        start, end = self.key_of(first), self.key_of(first + 10)
        return Request(http("GET", f"kv?start={start}&end={end}&limit=10&values=true"), "KV/Range", field(1, start) + field(2, end))

    def put_all(self, numbers: Iterable[int]) -> Request:
        puts = [(self.key_of(number), random_value(self.value_bytes)) for number in numbers]
        body = json.dumps({"then": [{"put": {"key": key, "text": value}} for key, value in puts]})
        return Request(http("POST", "txn", body), "KV/Txn", b"".join(field(2, field(2, field(1, key) + field(2, value))) for key, value in puts))

    def put_some(self, size: int, among: int | None = None) -> Request:
        return self.put_all(random.sample(range(among or self.count), size))

    @functools.cached_property
    def popularity(self) -> tuple[list[int], list[float]]:
        """The numbers of the records from the most popular one down, and their cumulative weights."""
        weights = itertools.accumulate(rank ** -ZIPF_EXPONENT for rank in range(1, self.count + 1))
        return random.sample(range(self.count), self.count), list(weights)

    def get_or_put_popular(self, share_of_gets: float) -> Request:
        numbers, weights = self.popularity
        key = self.key_of(random.choices(numbers, cum_weights=weights)[0])
        return get(key) if random.random() < share_of_gets else put(key, self.value_bytes)


def list_loads(records: Records) -> dict[str, Load]:
    many, size = min(records.count, MAX_VARIANTS), records.value_bytes
    return {
        "put": Load(64, records.put_any, variants=many),
        "get": Load(64, records.get_any, variants=many),
        "put-all": Load(72, records.put_any, is_spread=True, variants=many),
        "get-all": Load(72, records.get_any, is_spread=True, variants=many),
        "ycsb-a": Load(64, lambda _: records.get_or_put_popular(0.5), variants=many),
        "ycsb-b": Load(64, lambda _: records.get_or_put_popular(0.95), variants=many),
        "list-10": Load(16, records.list_ten, variants=many // 10),
        "list-10-busy-all": Load(24, records.list_ten, is_spread=True, is_busy=True, variants=many // 10),
        "txn-2": Load(64, lambda _: records.put_some(2), variants=many // 2),
        "txn-20": Load(16, lambda _: records.put_some(20), variants=many // 10),
        "txn-20-all": Load(24, lambda _: records.put_some(20), is_spread=True, variants=many // 10),
        "txn-hot-all": Load(24, lambda _: records.put_some(2, among=50), is_spread=True),
        "watch-own": Load(
            16, lambda number: put(f"w/{random.randrange(1000)}{MARK}{number % 10}", size), variants=10_000,
            watchers=Watchers(1000, lambda number: watch(f"w/{number}/"), per_put=1)),
        "watch-same": Load(
            1, lambda number: put(f"w/all{MARK}{number}", size), variants=100, watchers=Watchers(500, lambda _: watch("w/all/"), per_put=500)),
        "put-100k": Load(16, lambda number: put(f"large/{number}", 100_000), variants=200),
    }
