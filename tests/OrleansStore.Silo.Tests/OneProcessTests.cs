namespace OrleansStore.Silo.Tests;

/// <summary>The server of the README's first command, on other ports.</summary>
[Trait("Category", "Integration"), Trait("Category", "Quick")]
public sealed class OneProcessTests(OneProcessTests.Server server) : OneProcessBehaviour(server), IClassFixture<OneProcessTests.Server>
{
    public sealed class Server() : OneProcessFixture("--gateway-port", "--silo-port");
}
