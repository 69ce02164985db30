"""Moves money between two random accounts in the store and in PostgreSQL, in turn. Missing money or a refused transfer ends the run.

PostgreSQL runs at serializable, with either of two standbys synchronous. Its latency includes retries. Needs wrk, and PostgreSQL 15 or later.
"""
import argparse, base64, contextlib, json, pathlib, sys, urllib.request

from loads import Sample, Side, compare, summarize, wrk
from scenarios.client import running
from scenarios.postgres import Databases, program
from servers import Store, run, workspace

SQL = r"""
\set from random(0, :size - 1)
\set to (:from + random(1, :size - 1)) % :size
UPDATE accounts SET balance = balance + CASE id WHEN :from THEN -1 ELSE 1 END WHERE size = :size AND id IN (:from, :to);
"""
LOAD = """
local body = '{"then":[{"increment":{"key":"%d/%d","by":-1}},{"increment":{"key":"%d/%d","by":1}}]}'
function init(args) size = tonumber(args[1]); math.randomseed(os.time()) end
function request()
  local from = math.random(0, size - 1)
  return wrk.format("POST", "/v1/txn", nil, string.format(body, size, from, size, (from + math.random(1, size - 1)) % size))
end
"""


def balance(store: Store, size: int) -> int:
    body = json.dumps({"then": [{"get": {"key": f"{size}/{number}"}} for number in range(size)]}).encode()
    with urllib.request.urlopen(f"{store.addresses[1]}/v1/txn", body) as response:
        return sum(int(base64.b64decode(item["value"])) for result in json.load(response)["results"] for item in result.get("items", []))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--accounts", default="100000,100", help="the numbers of accounts; the store's sum is checked for up to 100")
    parser.add_argument("--engine", choices=["orleans", "embedded"], default="orleans")
    for name, default in (("connections", 64), ("seconds", 8), ("warm-up", 20), ("rounds", 3), ("first-port", 15600)):
        parser.add_argument(f"--{name}", type=int, default=default)
    args = parser.parse_args()
    sizes, primary = args.accounts.split(","), f"host=127.0.0.1 port={args.first_port + 31} user=postgres"

    def sql(statement: str) -> str:
        return run(program("psql"), "-qAtc", statement, primary)

    def pgbench(size: str, seconds: int) -> Sample:
        run(program("pgbench"), *f"-n -M prepared -c {args.connections} -T {seconds} -D size={size} --max-tries=0 -f load.sql -l".split(), primary)
        return summarize(next(pathlib.Path().glob("pgbench_log.*")).replace("requests").read_text())

    with workspace() as programs, contextlib.closing(Databases("postgres", args.first_port + 30, standbys=True)) as databases:
        pathlib.Path("load.sql").write_text(SQL)
        pathlib.Path("load.lua").write_text(LOAD)
        databases.wait_until_ready()
        sql("ALTER DATABASE postgres SET default_transaction_isolation = serializable")
        sql("CREATE TABLE accounts (size int, id int, balance bigint NOT NULL DEFAULT 0, PRIMARY KEY (size, id))")
        for size in map(int, sizes):
            sql(f"INSERT INTO accounts (size, id) SELECT {size}, generate_series(0, {size - 1})")
        sql("VACUUM ANALYZE accounts")
        with running(Store("dc", programs / "silo/OrleansStore.Silo", args.first_port, [], embedded=args.engine == "embedded")) as store:
            own = Side("OrleansStore", store, lambda size, seconds: wrk(store.address, args.connections, seconds, size))
            own.load(sizes[0], args.warm_up)
            compare([own, Side("PostgreSQL", databases, pgbench)], sizes, args.rounds, args.seconds)
            if sql("SELECT sum(balance) FROM accounts") != "0" or any(balance(store, size) for size in map(int, sizes) if size <= 100):
                sys.exit("Money is missing.")
