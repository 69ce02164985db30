using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Datacenters.Links;
using OrleansStore.Embedded;

namespace OrleansStore.Cli.Tests;

/// <summary>A silo that serves HTTP while it waits for the other founder of its store.</summary>
[Trait("Category", "Integration")]
public sealed class StartingSiloTests
{
    [Fact]
    public async Task Export_Gets503_AndNoRouteGets500()
    {
        using var folder = new TestFolder();
        var peers = new Dictionary<string, PeerEndpoint> { ["a"] = new("127.0.0.1", FreePorts.Take()), ["b"] = new("127.0.0.1", FreePorts.Take()) };
        var options = new EmbeddedOptions { Datacenter = "a", Peers = peers, DataDirectory = folder.Child("a"), BucketCount = 2 };
        var time = TimeProvider.System;
        await using var silo = new HostedDatacenter(await EmbeddedDatacenter.StartAsync(options, NullLoggerFactory.Instance, time), time);
        await silo.ServeHttpAsync();
        using var http = new HttpClient { BaseAddress = silo.Address };
        http.DefaultRequestHeaders.Add("OrleansStore-Timeout", "1000");
        var paths = JsonNode.Parse(await http.GetStringAsync(new Uri("/openapi/v1.json", UriKind.Relative)))!["paths"]!.AsObject();

        var answers = await Task.WhenAll(
            from path in paths
            from method in path.Value!.AsObject()
            where method.Key != "parameters"
            select SendAsync(method.Key.ToUpperInvariant(), Regex.Replace(path.Key.Replace("{keyspace}", "default", StringComparison.Ordinal), "{.*?}", "1")));

        Assert.Contains(("POST /v1/exports", HttpStatusCode.ServiceUnavailable), answers);
        Assert.Empty(answers.Where(static each => each.Status == HttpStatusCode.InternalServerError).Select(static each => each.Route));

        async Task<(string Route, HttpStatusCode Status)> SendAsync(string method, string path)
        {
            using var request = new HttpRequestMessage(new HttpMethod(method), path);
            request.Content = method is "POST" or "PUT" && path != "/v1/exports" ? new StringContent("{}", Encoding.UTF8, "application/json") : null;
            using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
            return ($"{method} {path}", response.StatusCode);
        }
    }
}
