using System.Text;
using DNS.Protocol;
using OrleansStore.Consul.Dns;

namespace OrleansStore.Parsers.Tests.Targets;

/// <summary>The input is a datagram. The listener catches no exception of the parser, so only the response code can refuse a query.</summary>
internal sealed class DnsTarget : FuzzTarget
{
    protected override byte[][] CreateSeeds() =>
    [
        Query("tag.web.service.dc1.consul", []),
        Query("1.0.0.127.in-addr.arpa", []),
        Query("_web._tcp.service.consul", [0, 0, 41, 16, 0, 0, 0, 0, 0, 0, 0]), // With EDNS options.
        Query("7f000001.addr.consul", [0xC0, 12, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4, 127, 0, 0, 1]), // With a compressed name.
    ];

    protected override Task ParseAsync(byte[] input)
    {
        var query = DnsQuery.Parse(input) ?? throw new InvalidDataException("The message gets no response.");
        List<DnsAnswer> answers = [];
        if (query is { Error: null, Question: { } question })
        {
            var name = ConsulName.Parse(question.Name.ToString(), ["dc1"]);
            answers = DnsRecords.OfHosts(question, [DnsRecords.DecodeAddress(name.Subject) ?? name.Subject]);
        }

        var response = query.Respond(query.Error ?? ResponseCode.NoError, answers, isUdp: true);
        Assert.InRange(response.Length, Header.SIZE, 1232);
        Assert.Equal(Header.FromArray(input).Id, Header.FromArray(response).Id);
        return query.Error is { } error ? throw new InvalidDataException($"The response code is {error}.") : Task.CompletedTask;
    }

    private static byte[] Query(string name, byte[] additional) =>
    [
        0, 7, 1, 0, 0, 1, 0, 0, 0, 0, 0, (byte)Math.Sign(additional.Length),
        .. name.Split('.').SelectMany(label => Encoding.ASCII.GetBytes(label).Prepend((byte)label.Length)), 0, 0, 1, 0, 1, .. additional,
    ];
}
