using System.Net;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Creates the calls for the access mode and for the requests that it would refuse.</summary>
internal static class AccessModeCalls
{
    private const string ModePath = "/v1/access/mode";

    public static JsonCall<AccessModeStatus> Get() => new(new("access-mode", HttpMethod.Get, ModePath), ReadMode);

    public static AdministrativeCall<AccessModeStatus> Set(AccessMode mode) => Enum.IsDefined(mode)
        ? new(new("set-access-mode", HttpMethod.Put, ModePath, ContractJson.Write(new AccessModeBody(AccessNames.Of(mode)))), ReadMode)
        : throw new ArgumentOutOfRangeException(nameof(mode), mode, "The mode must be Off, Audit or On.");

    /// <summary>A reset is not repeated, because the second one would return an empty list, which says that nothing would be refused.</summary>
    public static AdministrativeCall<AccessStatus> GetStatus(bool reset) =>
        new(new("access-status", reset ? HttpMethod.Delete : HttpMethod.Get, "/v1/access/status"), ReadStatus) { IsRepeatable = !reset };

    private static AccessModeStatus ReadMode(HttpStatusCode status, ReadOnlySpan<byte> body)
    {
        var answer = ContractJson.Read<AccessModeAnswer>(body);
        return new(answer.Datacenter, ToMode(answer.Mode), ToMode(answer.StoredMode)) { Pending = [.. answer.Pending], Warnings = [.. answer.Warnings] };
    }

    private static AccessStatus ReadStatus(HttpStatusCode status, ReadOnlySpan<byte> body)
    {
        var answer = ContractJson.Read<AccessStatusAnswer>(body);
        var refusals = answer.WouldRefuse.Select(static each => new AuditedRefusal(each.Operation, each.Count, each.LastSeen.ToOffset())
        {
            User = each.User,
            Right = each.Right,
            Keyspace = each.Keyspace,
            Prefix = each.Prefix,
            Reason = each.Reason,
        });
        return new(ReadMode(status, body), answer.Since.ToOffset(), [.. refusals], answer.Omitted);
    }

    // A mode of a later release is assumed to be strict.
    private static AccessMode ToMode(string name) => AccessNames.FindMode(name) ?? AccessMode.On;
}
