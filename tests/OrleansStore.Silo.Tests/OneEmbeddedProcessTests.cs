namespace OrleansStore.Silo.Tests;

/// <summary>Three datacenters in one process on the embedded engine.</summary>
[Trait("Category", "Integration")]
public sealed class OneEmbeddedProcessTests(OneEmbeddedProcessTests.Server server) : OneProcessBehaviour(server), IClassFixture<OneEmbeddedProcessTests.Server>
{
    public sealed class Server() : OneProcessFixture("--peer-port");
}
