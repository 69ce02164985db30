using System.Net;
using DnsClient;
using DnsClient.Protocol;
using OrleansStore.Consul.Tests.Support;
using OrleansStore.Integration.Harness;

namespace OrleansStore.Consul.Tests;

[Trait("Category", "Integration")]
[Collection(SharedStore.Name)]
public sealed class DnsTests(ConsulStore store)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Service_HasTheAddressesOfItsHealthyInstances(bool useTcp)
    {
        await RegisterAsync("public-web", "down", """ "Address":"127.0.0.3","Check":{"TTL":"1h"} """);
        await RegisterAsync("public-web", "six", """ "Address":"::1","Port":81,"Tags":["v1.2"],"Weights":{"Passing":7} """);
        await RegisterAsync("public-web", "four", """ "Port":80 """);
        var dns = store.ConnectDns(useTcp);

        Assert.Equal(IPAddress.Loopback, Assert.Single((await dns.QueryAsync("Public-WEB.service.one.consul", QueryType.A)).Answers.ARecords()).Address);
        var services = await dns.QueryAsync("v1.2.public-web.service.consul", QueryType.SRV);
        var service = Assert.Single(services.Answers.SrvRecords());
        Assert.Equal((81, 7), ((int)service.Port, (int)service.Weight));
        Assert.Equal(IPAddress.IPv6Loopback, Assert.Single(services.Additionals.AaaaRecords()).Address);
        Assert.Equal(IPAddress.IPv6Loopback, Assert.Single((await dns.QueryAsync(service.Target, QueryType.AAAA)).Answers.AaaaRecords()).Address);
        Assert.Equal(2, (await dns.QueryAsync("_public-web._tcp.service.consul", QueryType.SRV)).Answers.Count);
    }

    // Consul pull requests 995 and 1195: a negative answer needs the SOA record, and a missing type is not a missing name.
    [Theory]
    [InlineData("public-old.service.consul", DnsHeaderResponseCode.NoError, 1)]
    [InlineData("service.consul", DnsHeaderResponseCode.NoError, 1)]
    [InlineData("public-none.service.consul", DnsHeaderResponseCode.NotExistentDomain, 1)]
    [InlineData("public-old.service.two.consul", DnsHeaderResponseCode.NotExistentDomain, 1)]
    [InlineData("public-old.query.consul", DnsHeaderResponseCode.NotImplemented, 0)]
    [InlineData("example.test", DnsHeaderResponseCode.Refused, 0)]
    [InlineData("private-old.service.consul", DnsHeaderResponseCode.Refused, 0)]
    [InlineData("private-none.service.consul", DnsHeaderResponseCode.Refused, 0)]
    public async Task EmptyAnswer_SaysWhy(string name, DnsHeaderResponseCode code, int authorities)
    {
        await RegisterAsync("private-old", "private-old", """ "Address":"::1" """);
        await RegisterAsync("public-old", "public-old", """ "Port":80 """);

        var response = await store.ConnectDns().QueryAsync(name, QueryType.AAAA);

        Assert.Equal((code, 0, authorities), (response.Header.ResponseCode, response.Answers.Count, response.Authorities.OfType<SoaRecord>().Count()));
    }

    // Consul issues 788, 1931 and 17228: long answers were cut without notice, to nothing, or into malformed messages.
    [Theory]
    [InlineData(512)]
    [InlineData(4096)]
    public async Task LongAnswer_MakesTheClientRetryOverTcp(int udpBytes)
    {
        await Task.WhenAll(Enumerable.Range(1, 30).Select(i => RegisterAsync("public-many", $"many{i}", $""" "Address":"127.0.1.{i}","Port":{i} """)));

        var response = await store.ConnectDns(udpBytes: udpBytes).QueryAsync("public-many.service.consul", QueryType.SRV);

        Assert.Equal((30, 30), (response.Answers.Count, response.Additionals.ARecords().Count()));
    }

    [Fact]
    public async Task HostName_BecomesAnAlias_UnlessDnsCannotHoldIt()
    {
        await RegisterAsync("public-named", "long", $""" "Address":"{new string('a', 64)}.test" """);
        await RegisterAsync("public-named", "named", """ "Address":"db.test" """);
        var dns = store.ConnectDns();

        var alias = Assert.Single((await dns.QueryAsync("public-named.service.consul", QueryType.A)).Answers.CnameRecords());
        Assert.Equal("db.test.", alias.CanonicalName.Value);
        Assert.Equal("db.test.", Assert.Single((await dns.QueryAsync("public-named.service.consul", QueryType.SRV)).Answers.SrvRecords()).Target.Value);
        Assert.Single((await dns.QueryAsync("ip-127-0-0-1.node.consul", QueryType.A)).Answers.ARecords());
    }

    // DNS reads what this process knows, and so does a stale query.
    private async Task RegisterAsync(string name, string id, string members)
    {
        Assert.Equal((200, ""), await store.SendAsync("PUT", "agent/service/register", $$"""{"Name":"{{name}}","ID":"{{id}}",{{members}}}"""));
        await Until.TrueAsync("the instance is known", async () =>
            (await store.SendAsync("GET", $"catalog/service/{name}?stale")).Body.Contains($"\"ServiceID\":\"{id}\"", StringComparison.Ordinal));
    }
}
