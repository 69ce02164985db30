using System.CommandLine;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Tests.Security;

/// <summary>The scheme of an endpoint that was given without one. These tests open no connection.</summary>
[Trait("Category", "Unit")]
public sealed class SchemeTests
{
    [Theory]
    [InlineData("dc1.example:5101", "", "http")]
    [InlineData("dc1.example:5101", "OSTORE_TOKEN", "https")]
    [InlineData("dc1.example:5101", "OSTORE_TOKEN_FILE", "https")]
    [InlineData("dc1.example:5101", "OSTORE_USER", "https")]
    [InlineData("192.0.2.1:5101 --token secret", "", "https")]
    [InlineData("192.0.2.1:5101 --header Key:secret", "", "https")]
    [InlineData("http://192.0.2.1:5101", "OSTORE_TOKEN", "http")]
    [InlineData("localhost:5101", "OSTORE_TOKEN", "http")]
    [InlineData("[::1]:5101", "OSTORE_TOKEN", "http")]
    public void Credential_LeavesTheMachineUnencrypted_OnlyIfTheAddressSaysSo(string endpoints, string variable, string scheme)
    {
        var (options, root) = (new GlobalOptions(), new RootCommand());
        options.AddTo(root);
        var host = new CliHost { Input = Stream.Null, Output = Stream.Null, Error = TextWriter.Null, Variable = name => name == variable ? "x" : null };

        Assert.Equal(scheme, Assert.Single(options.ResolveEndpoints(root.Parse($"--endpoints {endpoints}"), host)).Scheme);
    }
}
