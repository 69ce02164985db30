using OrleansStore.Contract;
using OrleansStore.Files.Requests;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;

namespace OrleansStore.Http.Files;

/// <summary>The versioning of a directory, and the protection and the deletion of single versions.</summary>
internal static class VersionHandler
{
    private const string Version = "version";
    private const string Marker = "marker";
    private const string Bypass = "bypass-governance";
    private const int MaxBodyBytes = 4096;

    public static async Task GetSettingsAsync(Exchange exchange)
    {
        var rule = await exchange.ExecuteAsync(new GetVersionRuleRequest(DirectoryOf(exchange)), isWrite: false);
        await Reply.JsonAsync(exchange, DirectoryVersioning.Of(rule).ToBody());
    }

    public static async Task PutSettingsAsync(Exchange exchange)
    {
        var wanted = (await ReadAsync<VersioningBody>(exchange)).ToSettings().ToRule();
        var rule = await exchange.ExecuteAsync(new SetVersionRuleRequest(DirectoryOf(exchange), wanted) { CreatesMarker = true }, isWrite: true);
        await Reply.JsonAsync(exchange, DirectoryVersioning.Of(rule).ToBody());
    }

    public static async Task ProtectAsync(Exchange exchange)
    {
        var (query, body) = (new FileQuery(exchange, [Version, Bypass]), await ReadAsync<ProtectionBody>(exchange));
        var change = new ProtectionChange(VersionEntries.ParseMode(body.Mode), body.RetainUntil, body.LegalHold, query.Flag(Bypass));
        var result = await exchange.ExecuteAsync(change.ToRequest(query.Path, query.RevisionIn(Version)), isWrite: true);
        await Reply.JsonAsync(exchange, result.File.ToEntry());
    }

    public static async Task DeleteAsync(Exchange exchange)
    {
        RefuseConditions(exchange);
        var query = new FileQuery(exchange, [Version, Marker, Bypass]);
        var version = query.RevisionIn(Version) ?? throw ProblemException.BadRequest($"The parameter {Version} is required.");
        await exchange.ExecuteAsync(DeleteVersionRequest.Of(query.Path, version, query.Flag(Marker), query.Flag(Bypass)), isWrite: true);
        await Reply.NoContentAsync(exchange);
    }

    private static string DirectoryOf(Exchange exchange) => new FileQuery(exchange, []).Path is var path && path.EndsWith('/') ? path : $"{path}/";

    private static async Task<T> ReadAsync<T>(Exchange exchange)
    {
        RefuseConditions(exchange);
        ProblemException.ThrowIfAny(RequestHeaders.RefuseEncodings(exchange));
        var (body, problem) = await BodyReader.ReadAsync(exchange, MaxBodyBytes);
        ProblemException.ThrowIfAny(problem);
        return StrictBody.Read<T>(body);
    }

    private static void RefuseConditions(Exchange exchange)
    {
        if (exchange.Headers.IfMatch.Count + exchange.Headers.IfNoneMatch.Count > 0)
        {
            throw ProblemException.BadRequest("This request takes no If-Match or If-None-Match.");
        }
    }
}
