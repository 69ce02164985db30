using System.Text;
using Microsoft.AspNetCore.Http;
using OrleansStore.Cli.Mirror;
using OrleansStore.Cli.Mirror.Sources;
using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Client;

namespace OrleansStore.Cli.Tests.Mirror;

[Trait("Category", "Integration")]
public sealed class MirrorTests(StoreFixture real) : IAsyncLifetime, IDisposable, IClassFixture<StoreFixture>
{
    private readonly string _keyspace = $"mirror-{Guid.NewGuid():N}";
    private readonly Ostore _ostore = new(real.Addresses);
    private readonly HttpStore _store = real.Connect();
    private FakeConsul _consul = null!;

    private HttpStore Target => _store.InKeyspace(_keyspace);

    private string[] Command => ["mirror", "--from", _consul.Address, "--keyspace", _keyspace];

    public async Task InitializeAsync() => _consul = await FakeConsul.StartAsync();

    public async Task DisposeAsync()
    {
        await _consul.DisposeAsync();
        await _store.DeleteKeyspaceAsync(_keyspace);
    }

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task Copy_KeepsFlagsAndLifetimes_AboveTheSourcesRevision_AndCatchesUpAfterARestart()
    {
        Enumerable.Range(0, 300).ToList().ForEach(number => _consul.Put($"many/{number}", "1"));
        _consul.Put("lock", "", flags: ulong.MaxValue, session: "release");
        _consul.Put("member", "alive", session: "delete");
        _consul.Put("\U0001F600", "sorts before U+FF5E in UTF-16, and after it in UTF-8");
        _consul.Put("\uFF5E", "1");

        Assert.Contains("304 written, 0 deleted", (await RunAsync("--once")).Ends(ExitCode.Ok).Output);
        var items = await Target.ScanAsync().ToDictionaryAsync(static item => item.Key.GetText());
        Assert.Null(new Comparison(new SourceRecord([.. "lock"u8], []) { Flags = ulong.MaxValue }, items["lock"]).Difference);
        Assert.Equal(TimeSpan.FromMinutes(3), (await Target.FindLeaseAsync(items["member"].Lease!.Value))!.TimeToLive);
        Assert.All(items.Values, static item => Assert.True(item.Revision.Value > 1_000_005_000));

        _consul.Delete("many/7");
        _consul.Put("many/8", "2");
        _consul.Put("many/9", "1", flags: 1UL << 32);
        _consul.Put("member", "alive");
        _consul.Put("new", "1");
        Assert.Equal(
            ["extra    many/7", "value    many/8", "flags    many/9", "lease    member", "missing  new"],
            (await RunAsync("--compare")).Ends(ExitCode.Failed).Lines[..^1]);
        Assert.Contains("4 written, 1 deleted", (await RunAsync("--once")).Ends(ExitCode.Ok).Output);
    }

    [Fact]
    public async Task Mirror_FollowsThroughAnOutage_UntilAClientWritesToTheTarget()
    {
        _consul.Put("a", "1");
        await using var mirror = new RunningMirror(_ostore, Target, Command);
        await mirror.CopiesAsync("a", "1");

        var refused = new TaskCompletionSource();
        _consul.Interception = context =>
        {
            context.Abort();
            refused.TrySetResult();
            return Task.CompletedTask;
        };
        await refused.Task;
        _consul.Put("b", "1");
        _consul.Delete("a");
        _consul.Interception = null;
        await mirror.CopiesAsync("a", null);

        (await Target.PutAsync("b", "after the switch")).ThrowIfNotApplied();
        Assert.Contains("Another client has written b", (await mirror.Result).Ends(ExitCode.PreconditionFailed).Errors);
        (await RunAsync("--once")).Ends(ExitCode.PreconditionFailed);
        Assert.Equal("after the switch", await Target.GetTextAsync("b"));
        (await RunAsync("--once", "--overwrite")).Ends(ExitCode.Ok);
        Assert.Equal("1", await Target.GetTextAsync("b"));
    }

    // No watch runs here, as if it lagged behind.
    [Fact]
    public async Task Writer_NeverReplacesTheRecordOfAClient()
    {
        var host = new CliHost { Input = Stream.Null, Output = Stream.Null, Error = TextWriter.Null, Variable = static _ => null };
        var timeout = TimeSpan.FromMinutes(1);
        using var session = new CliSession(host, [.. real.Addresses], OutputFormat.Json, timeout, namespaceName: null) { PageTimeout = timeout };
        var target = new MirrorTarget(session, _keyspace, prefix: default);
        await target.PrepareAsync(default);
        var writer = new MirrorWriter(target, new StandInLeases(target.Store, TimeProvider.System), static _ => { });
        await writer.AddAsync(new SourceRecord([.. "a"u8], [.. "stale"u8]), default);
        var guards = await target.GuardAsync([StoreKey.FromText("a")], overwrites: false, default);

        (await _ostore.RunAsync("put", "a", "after the switch", "-k", _keyspace)).Ends(ExitCode.Ok);

        await Assert.ThrowsAsync<FailureException>(() => writer.FlushAsync(default).AsTask());
        var late = new Transaction(guards, [Operation.Delete(StoreKey.FromText("a"))]);
        Assert.Equal(ErrorCode.PreconditionFailed, (await Assert.ThrowsAsync<StoreException>(() => target.CommitAsync(late, default).AsTask())).Code);
        Assert.Equal("after the switch", await Target.GetTextAsync("a"));
    }

    [Fact]
    public async Task Mirror_Starts_WhenItsFirstMemberIsDown()
    {
        await using var down = await FakeConsul.StartAsync();
        down.Interception = static context =>
        {
            context.Abort();
            return Task.CompletedTask;
        };
        _consul.Put("a", "1");

        (await _ostore.RunAsync("mirror", "--from", $"{down.Address},{new Uri(_consul.Address).Authority}", "-k", _keyspace, "--once")).Ends(ExitCode.Ok);

        Assert.Equal("1", await Target.GetTextAsync("a"));
    }

    // consul-replicate has erased whole prefixes after such answers.
    [Fact]
    public async Task DoubtfulAnswers_DeleteNothing()
    {
        _consul.Put("a", "1");
        (await RunAsync("--once")).Ends(ExitCode.Ok);
        (int Status, string Body, string Headers, ExitCode Exit)[] answers =
        [
            (404, "", "Index", ExitCode.PreconditionFailed),
            (404, "", "", ExitCode.Failed),
            (403, "ACL not found", "", ExitCode.Failed),
            (302, "", "", ExitCode.Failed),
            (500, "No cluster leader", "", ExitCode.Unavailable),
            (200, """[{"Key":"b"}]""", "Index Results-Filtered-By-ACLs", ExitCode.Failed),
            (200, """[{"Key":"b"}""", "Index", ExitCode.Failed),
            (200, "[null]", "Index", ExitCode.Failed),
            (200, "<html>", "Index", ExitCode.Failed),
        ];

        foreach (var (status, body, headers, exit) in answers)
        {
            _consul.Interception = context =>
            {
                context.Response.StatusCode = status;
                foreach (var name in headers.Split(' ', StringSplitOptions.RemoveEmptyEntries))
                {
                    context.Response.Headers[$"X-Consul-{name}"] = name == "Index" ? "7" : "true";
                }

                return context.Response.WriteAsync(body);
            };
            (await RunAsync("--once")).Ends(exit);
        }

        Assert.Equal("1", await Target.GetTextAsync("a"));
    }

    [Fact]
    public async Task RecordsBeyondTheLimits_AreReported_AndLeaveNoOldValue()
    {
        _consul.Put("grows", "1");
        (await RunAsync("--once")).Ends(ExitCode.Ok);
        _consul.Put("grows", new string('v', StoreLimits.DefaultMaxValueBytes + 1));
        _consul.Put(new string('k', StoreLimits.MaxKeyBytes + 1), "1");
        _consul.Put("small", "1");

        var result = (await RunAsync("--once")).Ends(ExitCode.Failed);

        Assert.Contains("1 written, 0 deleted, 2 skipped", result.Output);
        Assert.Contains("Skipped grows", result.Errors);
        Assert.Equal(["small"], await Target.ScanAsync().Select(static item => item.Key.GetText()).ToListAsync());
    }

    [Theory]
    [InlineData]
    [InlineData("--from", "http://127.0.0.1:1")]
    [InlineData("--from", "etcd")]
    [InlineData("--from", "etcd://127.0.0.1:1,")]
    [InlineData("--from", "etcd://127.0.0.1:1/registry")]
    [InlineData("--from", "etcd://root:secret@127.0.0.1:1")]
    [InlineData("--from", "etcd://127.0.0.1:1", "--from-user", "secret")]
    [InlineData("--from", "etcd://127.0.0.1:1", "--from-token", "secret")]
    [InlineData("--from", "etcd://127.0.0.1:1", "--from-ca", "ca.crt")]
    [InlineData("--from", "etcd://127.0.0.1:1", "--compare", "--overwrite")]
    [InlineData("--from", "consul://127.0.0.1:1", "--from-token", "secret\r\nHost: other")]
    public async Task Command_IsRefused_WhenItIsMalformed(params string[] arguments) =>
        Assert.DoesNotContain("secret", (await _ostore.RunAsync(["mirror", .. arguments])).Ends(ExitCode.Usage).Errors);

    [Fact]
    public void Credential_LeavesTheMachineUnencrypted_OnlyIfTheSchemeSaysSo()
    {
        Assert.All(["etcd://a", "consul://127.0.0.1,a"], static text => Assert.Throws<UsageException>(() => SourceAddress.Parse(text).Guard("secret")));
        Assert.All(["etcd://127.0.0.1", "etcd+http://a", "consul+https://a"], static text => Assert.NotNull(SourceAddress.Parse(text).Guard("secret")));
        Assert.Null(SourceAddress.Parse("etcd://a").Guard<string>(null));
    }

    [Fact]
    public void Addresses_GetTheDefaultPortOfTheirScheme() => Assert.Equal(
        ["https://a:2379/", "https://[::1]:80/", "http://b:8500/", "https://b:8501/"],
        ((string[])["etcd+https://a, [::1]:80/", "consul://b", "consul+https://b"])
            .SelectMany(static text => SourceAddress.Parse(text).Members).Select(static member => member.ToString()));

    [Fact]
    public void Lifetimes_AreNeverShortened_AndFallIntoFewClasses()
    {
        var random = new Random(31);
        var classes = new HashSet<TimeSpan>();
        for (var i = 0; i < 20_000; i++)
        {
            var seconds = (long)Math.Pow(10, 1 + (8.4 * random.NextDouble()));
            var text = new StringBuilder().Append(seconds / 3600).Append('h').Append(seconds / 60 % 60).Append('m').Append(seconds % 60).Append('s');
            var timeToLive = StandInLeases.TimeToLiveFor(GoDuration.Parse(text.ToString())!.Value);
            Assert.InRange(timeToLive.TotalSeconds, seconds, 1.1 * seconds);
            classes.Add(timeToLive);
        }

        Assert.InRange(classes.Count, 1, 900);
    }

    private Task<CliResult> RunAsync(params string[] options) => _ostore.RunAsync([.. Command, .. options]);
}
