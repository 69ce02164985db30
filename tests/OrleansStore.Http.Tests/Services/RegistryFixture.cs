using System.Net;
using System.Security.Claims;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Discovery;
using OrleansStore.Discovery.Model;
using OrleansStore.Http.Tests.Support;
using OrleansStore.Service;

namespace OrleansStore.Http.Tests.Services;

/// <summary>A real store without access control, with a registry whose checks may call 127.0.0.1.</summary>
public sealed class RegistryFixture : StoreFixture
{
    internal static readonly RequestContext Context = new(TimeSpan.FromSeconds(60), new ClaimsPrincipal(new ClaimsIdentity()));

    public RegistryFixture() => (Names, BucketCount, ServesHttp) = (["secured"], 2, false);

    internal ServiceRegistry Registry { get; private set; } = null!;

    internal TestHost Host { get; private set; } = null!;

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        Registry = new(Store, new() { CheckNetworks = [IPNetwork.Parse("127.0.0.1/32")] }, TimeProvider.System, NullLoggerFactory.Instance);
        Host = await TestHost.StartAsync(Store, new() { Registry = Registry, DefaultTimeout = Context.Timeout });
    }

    public override async Task DisposeAsync()
    {
        await Host.DisposeAsync();
        await Registry.DisposeAsync();
        await base.DisposeAsync();
    }

    internal static string UniqueName() => $"s{Guid.NewGuid():N}";

    /// <summary>Registers the instance <c>1</c> of a service on a node of the same name.</summary>
    internal Task RegisterAsync(string name, params HealthCheck[] checks) => Registry.RegisterAsync(
        new(new RegistryNode(name, "127.0.0.1") { IsImplicit = true })
        {
            Instance = new("1", name),
            Checks = [.. checks.Select(static check => check with { InstanceId = "1" })],
        },
        Context,
        CancellationToken.None);

    internal async Task<RegistryAnswer<ServiceEntry[]>> GetAsync(string name, ulong index = 0, double seconds = 60)
    {
        var query = new RegistryQuery { AfterIndex = index, Wait = TimeSpan.FromSeconds(seconds) };
        var answer = await Registry.GetServiceAsync(name, query, Context, CancellationToken.None);
        return new([.. answer.Value], answer.Index);
    }

    /// <summary>Follows a service by blocking queries until a condition holds. A query that times out fails the test.</summary>
    internal async Task<RegistryAnswer<ServiceEntry[]>> AwaitAsync(string name, Func<ServiceEntry[], bool> condition)
    {
        var answer = await GetAsync(name);
        while (!condition(answer.Value))
        {
            var next = await GetAsync(name, answer.Index);
            Assert.True(next.Index > answer.Index, $"No change came after: {string.Join(", ", answer.Value.SelectMany(static entry => entry.Checks))}");
            answer = next;
        }

        return answer;
    }
}
