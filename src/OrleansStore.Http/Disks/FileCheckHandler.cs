using System.Globalization;
using System.Text.Json;
using OrleansStore.Contract;
using OrleansStore.Files.Keeping.Requests;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;

namespace OrleansStore.Http.Disks;

/// <summary>Starts a check of the files of a keyspace, or goes on waiting for one.</summary>
internal static class FileCheckHandler
{
    public static async Task HandleAsync(Exchange exchange)
    {
        var query = exchange.ReadQuery("quick", "id");
        var request = new CheckFilesRequest(readsCopies: query.Flag(0, "quick") != true, query.NonEmpty(1) is { } id ? ReadId(id) : null);
        var report = await exchange.ExecuteAsync(request, isWrite: false);
        var faults = report.Faults.Select(static fault =>
            new FileFaultEntry(JsonNamingPolicy.KebabCaseLower.ConvertName($"{fault.Kind}"), $"{fault.Content}", fault.Owner, fault.Path, fault.Version));
        await Reply.JsonAsync(exchange, new FileCheckAnswer(
            report.Id.ToString("x16", CultureInfo.InvariantCulture), report.IsDone, report.Files, report.Blocks, report.DegradedBlocks, report.FaultCount,
            [.. faults]));
    }

    private static ulong ReadId(string text) =>
        text.Length == 16 && ulong.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id)
            ? id
            : throw ProblemException.BadRequest("The id of a check has 16 hexadecimal digits. Pass the id of an earlier answer, or leave it out.");
}
