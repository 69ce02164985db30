using System.Text;
using DNS.Protocol;
using OrleansStore.Consul.Calls;
using OrleansStore.Consul.Dns;
using OrleansStore.Consul.KeyValue;
using OrleansStore.Consul.Services;
using OrleansStore.Consul.Sessions;

namespace OrleansStore.Consul.Tests;

[Trait("Category", "Unit")]
public sealed class ParserTests
{
    // A query for the A record of a.service.consul, with an option record.
    private static readonly byte[] Query = Convert.FromHexString("1234010000010000000000010161077365727669636506636F6E73756C000001000100002904D0000000000000");

    [Theory]
    [InlineData("0", 0d)]
    [InlineData("1h2m3.5s", 3_723_500d)]
    [InlineData("0.001s", 1d)]
    [InlineData("15.0s", 15_000d)]
    [InlineData("1500µs", 1.5)]
    [InlineData("1", null)]
    [InlineData("-1s", null)]
    [InlineData("1d", null)]
    [InlineData("1s\n", null)]
    [InlineData("9999999h", null)]
    public void Duration_IsReadAsGoReadsIt(string text, double? milliseconds) => Assert.Equal(milliseconds, GoDuration.Parse(text)?.TotalMilliseconds);

    [Fact]
    public void Duration_SurvivesWritingAndReading()
    {
        var random = new Random(1);
        foreach (var duration in Enumerable.Range(0, 500).Select(_ => TimeSpan.FromTicks(random.NextInt64(TimeSpan.TicksPerDay))))
        {
            Assert.Equal(duration, GoDuration.Parse(GoDuration.Format(duration)));
        }
    }

    [Theory]
    [InlineData("""{"ttl":"15.0s","lock_delay":"0.001s"}""", 30, 1)]
    [InlineData("""{"TTL":"10s","LockDelay":5}""", 20, 5000)]
    [InlineData("""{"TTL":"24h","LockDelay":90000000000}""", 172_800, 60_000)]
    [InlineData("""{"TTL":"10s","LockDelay":null}""", 20, 15_000)]
    public void Session_GetsTwiceItsTimeToLive(string body, int seconds, int delayMilliseconds)
    {
        var lease = SessionSpec.Read(JsonFields.Parse(Encoding.UTF8.GetBytes(body)), "node").ToLease();

        Assert.Equal((seconds, delayMilliseconds), ((int)lease.TimeToLive.TotalSeconds, (int)lease.LockDelay.TotalMilliseconds));
    }

    [Fact]
    public void StoredSession_KeepsItsForm() => Assert.Equal(
        """{"Name":"","Node":"n","TimeToLive":"","LockDelay":"00:00:15","Behavior":"release","NodeChecks":["serfHealth"],"ServiceChecks":[]}""",
        Encoding.UTF8.GetString(SessionSpec.Read(JsonFields.Parse([]), "n").ToBytes()));

    [Theory]
    [InlineData("HTTP", "http://localhost:8080/health?a=%2F", "192.0.2.7", "http://192.0.2.7:8080/health?a=%2F")]
    [InlineData("HTTP", "https://127.0.0.1/", "2001:db8::7", "https://[2001:db8::7]/")]
    [InlineData("HTTP", "http://app.test/", "192.0.2.7", "http://app.test/")]
    [InlineData("TCP", "[::1]:80", "192.0.2.7", "192.0.2.7:80")]
    [InlineData("TCP", ":80", "192.0.2.7", "192.0.2.7:80")]
    [InlineData("TCP", "localhost:80", "127.0.0.1", "localhost:80")]
    public void LoopbackTarget_MeansTheCallersMachine(string kind, string target, string caller, string expected)
    {
        var fields = JsonFields.Parse(Encoding.UTF8.GetBytes($$"""{"{{kind}}":"{{target}}","Interval":"1s"}"""));

        Assert.Equal(expected, Definitions.ReadAgentCheck(fields, "id", new("node", caller)).Target);
    }

    [Fact]
    public void DamagedBody_IsReadOrRefused()
    {
        var body = """
            {"Name":"a\u00e7","Port":80,"Tags":["t"],"Meta":{"k":"v"},"TTL":"10s","LockDelay":12,"Verb":"cas","Key":"k","Value":"dg==","Index":3,
             "Check":{"HTTP":"http://localhost:1/","Interval":"1s","Header":{"A":["b"]}},"TaggedAddresses":{"wan":{"Port":1}},"Connect":{"Native":false}}
            """u8.ToArray();
        Action<JsonFields>[] readers =
        [
            static fields => Definitions.ReadInstance(fields, "Name"),
            static fields => Definitions.ListChecks(fields).ForEach(check => Definitions.ReadAgentCheck(check, "id", new("node", "192.0.2.7"))),
            static fields => SessionSpec.Read(fields, "node"),
            static fields => KvOperation.Read(fields).ToStep(),
        ];
        Array.ForEach(readers, read => read(JsonFields.Parse(body)));

        foreach (var (i, damaged) in Damage(body, 1000).Index())
        {
            Assert.True(Record.Exception(() => readers[i % readers.Length](JsonFields.Parse(damaged))) is null or ConsulException, $"case {i}");
        }
    }

    [Fact]
    public void DamagedDnsQuery_GetsAResponseThatFitsOneDatagram_OrNone()
    {
        foreach (var damaged in Damage(Query, 2000))
        {
            if (DnsQuery.Parse(damaged) is { } query)
            {
                _ = ConsulName.Parse(query.Question?.Name.ToString() ?? "", ["one"]);
                var response = query.Respond(query.Error ?? ResponseCode.NameError, [], isUdp: true);
                Assert.Equal(damaged[..2], response[..2]);
                Assert.InRange(response.Length, 12, 512);
            }
        }
    }

    [Fact]
    public void DnsQuery_IsRefused_IfItsNamePointsToItself() =>
        Assert.Equal(ResponseCode.FormatError, DnsQuery.Parse(Convert.FromHexString("123401000001000000000000C00C00010001"))!.Error);

    [Fact]
    public void DnsResponse_IsNotAnswered() => Assert.Null(DnsQuery.Parse(DnsQuery.Parse(Query)!.Respond(ResponseCode.NoError, [], isUdp: true)));

    private static IEnumerable<byte[]> Damage(byte[] original, int count)
    {
        var random = new Random(1);
        for (var i = 0; i < count; i++)
        {
            var bytes = original[..(random.Next(8) == 0 ? random.Next(1, original.Length) : original.Length)];
            bytes[random.Next(bytes.Length)] = random.Next(2) == 0 ? (byte)random.Next(256) : original[random.Next(original.Length)];
            yield return bytes;
        }
    }
}
