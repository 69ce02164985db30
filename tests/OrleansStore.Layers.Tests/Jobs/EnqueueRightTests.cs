namespace OrleansStore.Layers.Tests.Jobs;

[Trait("Category", "Integration")]
public sealed class EnqueueRightTests : IAsyncLifetime, IDisposable
{
    private readonly StoreFixture _store = new() { Mode = AccessMode.On, BucketCount = 4 };

    public Task InitializeAsync() => _store.InitializeAsync();

    public Task DisposeAsync() => _store.DisposeAsync();

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task Tenant_AddsJobsToASharedQueue_AndLearnsNothingAboutThem()
    {
        var admin = _store.Administrator;
        await admin.CreateKeyspaceAsync("shared");
        var all = admin.InKeyspace("shared").Queue<int>("mails");
        await all.EnqueueAsync(0, TimeSpan.FromHours(1), "secret");
        await admin.Access.CreateRoleAsync(
            new AccessRole("tenant") { Rules = [AccessRule.Of("acme/", KeyRights.Write), AccessRule.Of("mails/", KeyRights.Enqueue, "shared")] });
        await admin.Access.CreateUserAsync("tenant", ["tenant"]);
        var token = (await admin.Access.CreateCredentialAsync("tenant")).Token;
        using var tenant = _store.Connect(options => options.Token = token);
        using var rest = new RestCaller(_store.Datacenters[0].Address);
        var (shared, bearer) = (tenant.InKeyspace("shared"), ("Authorization", $"Bearer {token}"));
        var mails = shared.Queue<int>("mails");

        await mails.EnqueueAsync(1);
        await mails.EnqueueManyAsync([2]);
        await tenant.TransactAsync(tx =>
        {
            tx.Put("acme/order", "1");
            mails.In(tx).Enqueue(3);
            return default;
        });
        var added = await rest.SendAsync("POST", "/v1/keyspaces/shared/queues/mails/jobs", """{"value":4}""", bearer, ("Idempotency-Key", "k"));
        var outcome = await rest.SendAsync("POST", "/v1/keyspaces/shared/outcomes", """{"key":"mails/@queue/","requestId":"k"}""", bearer);

        Assert.Equal((200, "applied"), (added.Status, outcome.Json.GetProperty("outcome").GetString()));
        foreach (var call in new Func<Task>[]
        {
            async () => await mails.EnqueueAsync(9, id: "secret"),
            async () => await mails.CancelAsync("secret"),
            async () => await shared.TransactAsync(tx => mails.In(tx).CancelAsync("secret")),
            async () => await mails.ListAsync(JobState.Delayed),
            async () => await mails.GetStatisticsAsync(),
            async () => await mails.ScheduleAsync("a", TimeSpan.FromHours(1), 9),
            async () => await shared.Queue<int>("other").EnqueueAsync(9),
            async () => await shared.ScanAsync("mails/").ToListAsync(),
            () => mails.ProcessDueAsync(static (_, _) => Task.CompletedTask),
            () => shared.WriteAsync("mails/@queue/waiting/0-a", """{"value":9}"""),
            async () => await shared.TransactAsync(tx =>
            {
                mails.In(tx).Enqueue(9);
                tx.Delete("mails/@queue/ids/secret");
                return default;
            }),
        })
        {
            Assert.Equal(ErrorCode.Forbidden, (await Assert.ThrowsAnyAsync<StoreException>(call)).Code);
        }

        var branches = "{'if':[{'key':'acme/order','exists':true}],"
            + "'then':[{'enqueue':{'queue':'mails','keyspace':'shared','value':9}}],'else':[{'get':{'key':'x'}}]}";
        Assert.Equal("403 forbidden", (await rest.TransactAsync(branches, bearer)).Problem);
        Assert.Equal([1, 2, 3, 4], (await all.ListAsync(JobState.Due)).Items.Select(static job => job.Value).Order());
    }
}
