"""The loads that the store and etcd are compared with. Each request has the same keys and values for both."""
import base64, json, random
from collections.abc import Callable
from typing import NamedTuple

KEYS = 20_000
VALUE_BYTES = 256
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


def key_of(number: int) -> str:
    return f"k/{number // 10:04d}/{number % 10}"


def random_value(size: int = VALUE_BYTES) -> str:
    return base64.urlsafe_b64encode(random.randbytes(size))[:size].decode()


def put(key: str, size: int = VALUE_BYTES) -> Request:
    value = random_value(size)
    return Request(http("PUT", f"kv/{key}", value), "KV/Put", field(1, key) + field(2, value))


def put_any(_: int) -> Request:
    return put(key_of(random.randrange(KEYS)))


def get_any(_: int) -> Request:
    key = key_of(random.randrange(KEYS))
    return Request(http("GET", f"kv/{key}"), "KV/Range", field(1, key))


def list_ten(_: int) -> Request:
    first = random.randrange(KEYS // 10 - 1) * 10
    start, end = key_of(first), key_of(first + 10)
    return Request(http("GET", f"kv?start={start}&end={end}&limit=10&values=true"), "KV/Range", field(1, start) + field(2, end))


def transaction(size: int, among: int = KEYS) -> Request:
    puts = [(key_of(number), random_value()) for number in random.sample(range(among), size)]
    body = json.dumps({"then": [{"put": {"key": key, "text": value}} for key, value in puts]})
    return Request(http("POST", "txn", body), "KV/Txn", b"".join(field(2, field(2, field(1, key) + field(2, value))) for key, value in puts))


def watch(prefix: str) -> Request:
    return Request(http("GET", f"watch?prefix={prefix}"), "Watch/Watch", field(1, field(1, prefix) + field(2, prefix[:-1] + "0")))


FILL = Load(64, lambda number: put(key_of(number)), variants=KEYS)
LOADS = {
    "put": Load(64, put_any, variants=KEYS),
    "get": Load(64, get_any, variants=KEYS),
    "put-all": Load(72, put_any, is_spread=True, variants=KEYS),
    "get-all": Load(72, get_any, is_spread=True, variants=KEYS),
    "list-10": Load(16, list_ten),
    "list-10-busy-all": Load(24, list_ten, is_spread=True, is_busy=True),
    "txn-2": Load(64, lambda _: transaction(2), variants=10_000),
    "txn-20": Load(16, lambda _: transaction(20)),
    "txn-20-all": Load(24, lambda _: transaction(20), is_spread=True),
    "txn-hot-all": Load(24, lambda _: transaction(2, among=50), is_spread=True),
    "watch-own": Load(
        16, lambda number: put(f"w/{random.randrange(1000)}{MARK}{number % 10}"), variants=10_000,
        watchers=Watchers(1000, lambda number: watch(f"w/{number}/"), per_put=1)),
    "watch-same": Load(1, lambda number: put(f"w/all{MARK}{number}"), variants=100, watchers=Watchers(500, lambda _: watch("w/all/"), per_put=500)),
    "put-100k": Load(16, lambda number: put(f"large/{number}", size=100_000), variants=200),
}
