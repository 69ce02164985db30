using System.Globalization;
using System.Net;
using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Reads or changes the topology. These requests are idempotent.</summary>
internal sealed class TopologyCall(HttpMethod method, string target)
    : MembershipCall<StoreTopology>(new("topology", method, target) { Statuses = [HttpStatusCode.OK, HttpStatusCode.Accepted] }, Read)
{
    private readonly bool _isChange = method == HttpMethod.Post;

    public static TopologyCall Change(string name, string action, TopologyChangeOptions? options)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        (string Name, string? Value)[] parameters =
        [
            ("dry-run", options?.IsDryRun == true ? "true" : null), ("address", options?.Address),
            ("weight", options?.Weight?.ToString(CultureInfo.InvariantCulture)),
            ("instead-of", options?.InsteadOf), ("region", options?.Region),
        ];
        var query = string.Join(
            '&', parameters.Where(static each => each.Value is not null).Select(static each => $"{each.Name}={Uri.EscapeDataString(each.Value!)}"));
        return new(HttpMethod.Post, $"/v1/datacenters/{Uri.EscapeDataString(name)}/{action}?{query}".TrimEnd('?'));
    }

    public override StoreTopology GiveUp(bool mayBeUnderWay, StoreException fault) => throw (
        mayBeUnderWay && _isChange && fault.Code == ErrorCode.Unavailable
            ? new StoreException(
                ErrorCode.OutcomeUnknown, "No datacenter answered in time. The change may still take effect. It is safe to retry.", isTransient: true, fault)
        : fault);

    private static StoreTopology Read(HttpStatusCode status, ReadOnlySpan<byte> body)
    {
        var answer = ContractJson.Read<TopologyAnswer>(body);
        var members = answer.Datacenters.Select(static each =>
            new TopologyMember(each.Id, each.Name, each.Weight, each.State, each.Buckets, each.Epoch) { Region = each.Region, Address = each.Address });
        return new(answer.Epoch, answer.Done, answer.SettledBuckets, answer.Buckets, [.. members])
        {
            Copies = answer.Copies,
            Join = answer.Join,
            RemainingSeconds = answer.RemainingSeconds,
        };
    }
}
