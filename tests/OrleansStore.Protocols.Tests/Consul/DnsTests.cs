using System.Net;
using DnsClient;
using DnsClient.Protocol;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Consul.Dns;
using OrleansStore.Consul.Tests.Support;
using OrleansStore.Discovery.Model;
using OrleansStore.Service.Fronts;
using Wire = DNS.Protocol;

namespace OrleansStore.Consul.Tests;

[Trait("Category", "Integration")]
public sealed class DnsTests(ConsulFixture store) : IClassFixture<ConsulFixture>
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
    [InlineData(1232)]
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

    // HAProxy offers 8,192 bytes, and never retries over TCP. An instance takes 56 bytes while pointers reach its target.
    [Theory]
    [InlineData(512, 30, 8)]
    [InlineData(8192, 140, 140)]
    [InlineData(8192, 200, 145)]
    [InlineData(65535, 900, 900)]
    public void Datagram_HoldsAllRecordsThatFitTheOfferedSize(int offered, int instances, int expected)
    {
        const string WebServices = "12340100000100000000000103776562077365727669636506636F6E73756C0000210001";
        var query = DnsQuery.Parse(Convert.FromHexString($"{WebServices}000029{offered:X4}000000000000"))!;
        var entries = Enumerable.Range(1, instances)
            .Select(static i => new ServiceEntry(new("node", $"127.0.{i / 256}.{i % 256}"), new("web", "web") { Port = i }, []));

        var message = query.Respond(Wire.ResponseCode.NoError, DnsRecords.OfServices(query.Question!, entries), isUdp: true);

        var header = Wire.Header.FromArray(message);
        Wire.Question.FromArray(message, Wire.Header.SIZE, out var end);
        var records = Wire.ResourceRecords.ResourceRecordFactory.GetAllFromArray(message, end, header.AnswerRecordCount + header.AdditionalRecordCount);
        Assert.InRange(message.Length, 0, offered);
        Assert.Equal((expected, expected < instances), (header.AnswerRecordCount, header.Truncated));
        Assert.Equal(
            records.Take(expected).Select(static record => ((Wire.ResourceRecords.ServiceResourceRecord)record).Target.ToString()),
            records.Skip(expected).SkipLast(1).Select(static record => record.Name.ToString()));
    }

    [Theory]
    [InlineData("public-alias1", "public-target.service.consul", 1)]
    [InlineData("public-alias2", "public-middle.service.consul.", 1)]
    [InlineData("public-alias3", "private-target.service.consul", 0)]
    [InlineData("public-alias4", "public-alias4.service.consul", 0)]
    public async Task NameWithinTheDomain_ComesWithItsAddress_IfDnsMayReadIt(string service, string host, int addresses)
    {
        await RegisterAsync("private-target", "private-target", """ "Address":"127.0.0.6" """);
        await RegisterAsync("public-target", "public-target", """ "Address":"127.0.0.7" """);
        await RegisterAsync("public-middle", "public-middle", """ "Address":"public-target.service.consul" """);
        await RegisterAsync(service, service, $""" "Address":"{host}" """);
        var (dns, expected) = (store.ConnectDns(), Enumerable.Repeat(IPAddress.Parse("127.0.0.7"), addresses).ToList());

        var hosts = await dns.QueryAsync($"{service}.service.consul", QueryType.A);
        var services = await dns.QueryAsync($"{service}.service.consul", QueryType.SRV);

        Assert.IsType<DnsClient.Protocol.CNameRecord>(hosts.Answers[0]);
        Assert.Equal(expected, hosts.Answers.ARecords().Select(static record => record.Address));
        Assert.Equal(expected, services.Additionals.ARecords().Select(static record => record.Address));
    }

    [Theory]
    [InlineData("public-reverse1", "127.0.0.1", "ip-127-0-0-1.node.one.consul.")]
    [InlineData("public-reverse2", "127.0.2.1", "public-reverse2.service.consul.")]
    [InlineData("public-reverse3", "2001:DB8:0::A", "public-reverse3.service.consul.")]
    [InlineData("private-reverse", "127.0.2.2", null)]
    public async Task ReverseLookup_NamesTheNodeOrService_IfDnsMayReadIt(string service, string address, string? expected)
    {
        await RegisterAsync($"{service}-old", service, """ "Address":"127.0.2.9" """);
        await RegisterAsync(service, service, $""" "Address":"{address}" """);
        var dns = store.ConnectDns();

        Assert.Equal(expected, (await dns.QueryReverseAsync(IPAddress.Parse(address))).Answers.PtrRecords().SingleOrDefault()?.PtrDomainName.Value);
        Assert.Equal(DnsHeaderResponseCode.Refused, (await dns.QueryReverseAsync(IPAddress.Parse("127.0.2.9"))).Header.ResponseCode);
    }

    [Fact]
    public async Task Datacenter_IsAServer_ButNoListedService()
    {
        var (address, dns) = (new Uri(store.Endpoint), store.ConnectDns());
        Assert.Empty((await store.Client.Health.Service("consul")).Response);
        await Until.TrueAsync("the port is announced", async () => await new FrontAddresses(store.Store, "consul", "consul").AnnounceAsync(address, default));
        await Until.TrueAsync("the port is known", async () => (await store.Client.Catalog.Service("consul")).Response.Length == 1);

        var instance = Assert.Single((await store.Client.Health.Service("consul", null, passingOnly: true)).Response);
        var member = Assert.Single((await store.Client.Agent.Members(wan: false)).Response);
        var peer = Assert.Single((await store.Client.Operator.RaftGetConfiguration()).Response.Servers);
        var servers = await dns.QueryAsync("consul", QueryType.NS);

        Assert.Equal(("consul-one", address.Authority), (instance.Node.Name, $"{instance.Node.Address}:{instance.Service.Port}"));
        Assert.Equal(("consul-one", address.Authority, 1), (member.Name, $"{member.Addr}:{member.Port}", member.Status));
        Assert.Equal(("consul-one", address.Authority, true, true), (peer.Node, peer.Address, peer.Leader, peer.Voter));
        Assert.Equal(Assert.Single(servers.Answers.NsRecords()).NSDName, Assert.Single(servers.Additionals.ARecords()).DomainName);
        Assert.Single((await dns.QueryAsync("consul-one.node.consul", QueryType.A)).Answers);
        Assert.DoesNotContain("consul", (await store.Client.Catalog.Services()).Response.Keys);
    }

    // This binds 127.0.0.2, which no test of the default run may do.
    [LinuxFact, Trait("Category", "Slow")]
    public async Task EachLocalAddress_GetsOneSocket_WhichIsServedToo()
    {
        var (number, second, served) = (FreePorts.Take(), IPAddress.Parse("127.0.0.2"), 0);
        using var port = new UdpPort(new(IPAddress.Loopback, number), (_, _) => Task.FromResult(Interlocked.Increment(ref served)), NullLogger.Instance);

        foreach (var address in new[] { second, IPAddress.Loopback, second })
        {
            Assert.Equal(new IPEndPoint(address, number), port.SocketOf(address, 1).LocalEndPoint);
        }

        await port.DrainAsync();
        Assert.Equal(2, served);
    }

    // DNS reads what this process knows, and so does a stale query.
    private async Task RegisterAsync(string name, string id, string members)
    {
        Assert.Equal((200, ""), await store.SendAsync("PUT", "agent/service/register", $$"""{"Name":"{{name}}","ID":"{{id}}",{{members}}}"""));
        await Until.TrueAsync("the instance is known", async () =>
            (await store.SendAsync("GET", $"catalog/service/{name}?stale")).Body.Contains($"\"ServiceID\":\"{id}\"", StringComparison.Ordinal));
    }
}
