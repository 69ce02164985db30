// Five small programs: a watch loop, a lock, a lease, a transaction, and a file in a transaction.
// Arguments: watch, lock, lease, transact or file; then the addresses of the datacenters, the nearest first. Default: those of `ostore-server`.
using OrleansStore.Client;
using OrleansStore.Samples.Coordination;

Func<IStore, Task>? run = args.FirstOrDefault() switch
{
    "watch" => WatchSample.RunAsync,
    "lock" => LockSample.RunAsync,
    "lease" => LeaseSample.RunAsync,
    "transact" => TransactSample.RunAsync,
    "file" => FileSample.RunAsync,
    _ => null,
};
if (run is null)
{
    Console.Error.WriteLine("The first argument must be watch, lock, lease, transact or file.");
    return 2;
}

string[] local = ["http://127.0.0.1:5101", "http://127.0.0.1:5102", "http://127.0.0.1:5103"];
using var store = new HttpStore(StoreClientOptions.For(args.Length > 1 ? args[1..] : local));
await run(store.Namespace("samples"));
return 0;
