namespace OrleansStore.Integration;

/// <summary>Exhausts what a caller can hold, on a real heap of 256 MiB. The table is <c>infra/bench/resources.py</c>.</summary>
[Trait("Category", "Slow")]
public sealed class HeapTests
{
    [ProgramFact("python3")]
    public Task LocksQueriesAndHeaders_AreLimitedAndReleased() => CheckAsync(TimeSpan.FromMinutes(10), "locks", "consul-service-queries", "headers");

    [ProgramFact("python3"), Trait("Category", "Long")]
    public Task EveryResource_IsLimitedAndReleased() => CheckAsync(TimeSpan.FromMinutes(90));

    [ProgramFact("python3"), Trait("Category", "Long")]
    public Task Resources_AreLimitedAndReleased_OnTheEmbeddedEngine() => CheckAsync(TimeSpan.FromMinutes(20), "--embedded", "keyspaces", "waiters", "watches");

    [ProgramFact("python3"), Trait("Category", "Long")]
    public Task Connections_AreLimitedAndReleased_WithTls() => CheckAsync(TimeSpan.FromMinutes(20), "--tls", "connections", "watches", "unfinished-headers");

    [ProgramFact("python3", "h2load"), Trait("Category", "Long")]
    public Task Server_SurvivesFloodsOfHttp2() => RunAsync("http2", TimeSpan.FromMinutes(30));

    [ProgramFact("python3"), Trait("Category", "Long")]
    public Task Server_SurvivesFloodsOfLargeReads() => RunAsync("values", TimeSpan.FromMinutes(30));

    [ProgramFact("python3"), Trait("Category", "Long")]
    public Task ManyQueuesSchedulesAndClaims_LeaveALockItsLease() => RunAsync("queues", TimeSpan.FromMinutes(20));

    private static Task CheckAsync(TimeSpan timeout, params string[] arguments) => RunAsync("heap", timeout, arguments);

    private static Task RunAsync(string scenario, TimeSpan timeout, params string[] arguments)
    {
        var port = (FreePorts.Take(70) + 9) / 10 * 10;
        return ProgramRun.SucceedAsync(
            timeout, Repository.Root, "python3", ["-B", "infra/bench/run.py", "--built", ".", scenario, "--first-port", $"{port}", .. arguments]);
    }
}
