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
    public void Scheme_IsHttps_IfACredentialLeavesTheMachine(string endpoints, string variable, string scheme)
    {
        var (options, root) = (new GlobalOptions(), new RootCommand());
        options.AddTo(root);
        var host = new CliHost { Input = Stream.Null, Output = Stream.Null, Error = TextWriter.Null, Variable = name => name == variable ? "x" : null };

        Assert.Equal(scheme, Assert.Single(options.ResolveEndpoints(root.Parse($"--endpoints {endpoints}"), host)).Scheme);
    }

    [Theory]
    [InlineData("http://192.0.2.1:5101", "OSTORE_TOKEN", true)]
    [InlineData("https://dc1.example:5101,http://dc2.example:5101 --user a:b", "", true)]
    [InlineData("http://192.0.2.1:5101 --insecure-http", "OSTORE_TOKEN", false)]
    [InlineData("http://192.0.2.1:5101 --token secret", "OSTORE_INSECURE_HTTP", false)]
    [InlineData("http://192.0.2.1:5101", "", false)]
    [InlineData("http://localhost:5101", "OSTORE_TOKEN", false)]
    public void Credential_NeedsAnOption_ForPlainHttpToAnotherMachine(string endpoints, string variable, bool isRefused)
    {
        var (options, root) = (new GlobalOptions(), new RootCommand());
        options.AddTo(root);
        var host = new CliHost { Input = Stream.Null, Output = Stream.Null, Error = TextWriter.Null, Variable = name => name == variable ? "1" : null };
        var arguments = root.Parse($"--endpoints {endpoints}");

        var error = Record.Exception(() => options.Security.Read(arguments, host, options.ResolveEndpoints(arguments, host)));

        Assert.Equal(isRefused ? true : null, error?.Message.Contains("pass --insecure-http", StringComparison.Ordinal));
    }
}
