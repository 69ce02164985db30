using System.Collections.Immutable;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Contract;

namespace OrleansStore.Client.Tests.Http;

/// <summary>Which addresses a client takes from the store, and which it does not.</summary>
[Trait("Category", "Unit")]
public sealed class EndpointDiscoveryTests
{
    private const string Store = "s1";

    private readonly SteppedTime _time = new();
    private readonly Dictionary<string, EndpointsAnswer> _answers = [];
    private readonly List<string> _asked = [];
    private ImmutableArray<Uri> _learnt = [];

    [Fact]
    public async Task Search_FindsTheOthers_AndFollowsThem()
    {
        Serve("http://a", "dc1", ("dc1", "http://a.inside"), ("dc2", "http://b"), ("dc3", "http://c"));
        Serve("http://a.inside", "dc1");
        Serve("http://b", "dc2");
        Serve("http://c", "dc3");
        var discovery = Create("http://a");
        await SearchAsync(discovery);
        Assert.Equal("http://b/ http://c/", Learnt);

        // One datacenter was removed, another one added, and the given address is gone.
        Serve("http://b", "dc2", ("dc2", "http://b"), ("dc4", "http://d"));
        Serve("http://d", "dc4");
        _answers.Remove("http://a/");
        _time.Advance(EndpointDiscovery.Interval);
        await SearchAsync(discovery);
        Assert.Equal("http://b/ http://d/", Learnt);
    }

    // Behind a proxy or in a container an address may be nobody's, or somebody else's.
    [Fact]
    public async Task Search_PassesOverAddresses_WhereTheirDatacenterDoesNotAnswer()
    {
        Serve("http://a", "dc1", ("dc2", "http://nobody"), ("dc3", "http://other"), ("dc4", "http://swapped"), ("dc5", "no address"), ("dc6", "http://u:p@x"),
            ("dc7", "http://x/path"), ("dc8", "ftp://x"));
        _answers["http://other/"] = new EndpointsAnswer("s2", "dc3", []);
        Serve("http://swapped", "dc9");
        await SearchAsync(Create("http://a"));
        Assert.Equal("", Learnt);
        Assert.Equal("http://a/ http://nobody/ http://other/ http://swapped/", string.Join(' ', _asked));
    }

    [Fact]
    public async Task Search_AsksNobody_WhoCouldNotHaveHadTheRequestsBefore()
    {
        Serve("https://a", "dc1", ("dc2", "http://b"), ("dc3", "https://c"), ("dc4", "https://127.0.0.1:1"));
        Serve("https://c", "dc3");
        await SearchAsync(Create("https://a"));
        Assert.Equal("https://c/", Learnt);
        Assert.Equal("https://a/ https://c/", string.Join(' ', _asked));
    }

    [Fact]
    public async Task Search_IsRepeatedAfterAMinute_NotWithEachRequest()
    {
        Serve("http://a", "dc1");
        var discovery = Create("http://a");
        await SearchAsync(discovery);
        await SearchAsync(discovery);
        Assert.Single(_asked);
        _time.Advance(EndpointDiscovery.Interval);
        await SearchAsync(discovery);
        Assert.Equal(2, _asked.Count);
    }

    [Fact]
    public async Task Search_IsRepeatedWithinSeconds_UntilTheStoreAndThenEachAddressHasAnswered()
    {
        var discovery = Create("http://a");
        for (var attempt = 1; attempt <= 10; attempt++)
        {
            await SearchAsync(discovery);
            await SearchAsync(discovery);
            Assert.Equal(attempt, _asked.Count);
            _time.Advance(TimeSpan.FromSeconds(5));
        }

        Serve("http://a", "dc1", ("dc2", "http://b"));
        await SearchAsync(discovery);
        Serve("http://b", "dc2");
        _time.Advance(TimeSpan.FromSeconds(5));
        await SearchAsync(discovery);
        Assert.Equal("http://b/", Learnt);
    }

    [Theory]
    [InlineData("http://127.0.0.1:1", "https://c/")]
    [InlineData("http://a", "http://b/ https://c/")]
    public async Task Credential_LeavesTheMachineUnencrypted_OnlyIfAGivenAddressDoesSo(string given, string learnt)
    {
        Serve(given, "dc1", ("dc2", "http://b"), ("dc3", "https://c"));
        Serve("http://b", "dc2");
        Serve("https://c", "dc3");

        await SearchAsync(new([new Uri(given)], _time, AskAsync, found => _learnt = found) { SendsCredentials = true });

        Assert.Equal(learnt, Learnt);
        Assert.Equal(learnt.Contains("http://b/", StringComparison.Ordinal), _asked.Contains("http://b/"));
    }

    private string Learnt => string.Join(' ', _learnt);

    private EndpointDiscovery Create(params string[] given) =>
        new([.. given.Select(static address => new Uri(address))], _time, AskAsync, learnt => _learnt = learnt);

    private ValueTask<EndpointsAnswer?> AskAsync(Uri address, CancellationToken cancellationToken)
    {
        _asked.Add(address.ToString());
        return new(_answers.GetValueOrDefault(address.ToString()));
    }

    private void Serve(string address, string datacenter, params (string, string)[] endpoints) =>
        _answers[new Uri(address).ToString()] = new EndpointsAnswer(
            Store, datacenter, [.. endpoints.Select(each => new EndpointEntry(each.Item1, each.Item2))]);

    private static async Task SearchAsync(EndpointDiscovery discovery)
    {
        discovery.BeginIfDue();
        await discovery.Searching;
    }
}
