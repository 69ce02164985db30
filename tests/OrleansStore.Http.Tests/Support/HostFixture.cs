namespace OrleansStore.Http.Tests.Support;

/// <summary>One host and store for the tests of a class. A test that needs an empty store starts a <see cref="TestHost"/> of its own.</summary>
public sealed class HostFixture : IAsyncLifetime
{
    internal TestHost Host { get; private set; } = null!;

    public async Task InitializeAsync() => Host = await TestHost.StartAsync();

    public async Task DisposeAsync() => await Host.DisposeAsync();
}
