using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Locks;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.Files;

/// <summary>PUT, POST and DELETE of a file.</summary>
internal static class FileWriteHandler
{
    private const string Append = "append";
    private const string Keep = "keep";
    private const string MoveFrom = "move-from";
    private const string CopyFrom = "copy-from";
    private const string Undelete = "undelete";
    private const string SourceRevision = "source-revision";
    private const string NoAction = $"A POST to a file needs exactly one of {Append}=true, {MoveFrom}=PATH, {CopyFrom}=PATH and {Undelete}=true.";

    private static readonly string[] DeleteNames = [LockTarget.TokenParameter];
    private static readonly string[] BodyNames = ["crc32c", FileQuery.MetadataParameters, .. FileWrites.Parameters];
    private static readonly string[] PutNames = [.. BodyNames, Keep];

    // The first name of each selects the action.
    private static readonly string[][] PostNames =
    [
        [Append, "offset", .. BodyNames],
        [MoveFrom, SourceRevision, .. FileWrites.Parameters],
        [CopyFrom, SourceRevision, .. FileWrites.Parameters],
        [Undelete, "version", .. FileWrites.Parameters],
    ];

    public static async Task PutAsync(Exchange exchange)
    {
        var query = new FileQuery(exchange, PutNames);
        await using var body = FileBodyStream.Open(exchange);
        var put = new PutFileRequest(query.Path, body.ToBody(query.Checksum), ReadDescription(exchange, query), FileWrites.ReadTerms(exchange, query))
        {
            KeepsRest = query.Flag(Keep),
        };
        await FileWrites.RunAsync(exchange, put, hasBody: true);
    }

    public static Task DeleteAsync(Exchange exchange)
    {
        var query = new FileQuery(exchange, DeleteNames);
        return FileWrites.RunAsync(exchange, new DeleteFileRequest(query.Path, FileWrites.ReadTerms(exchange, query)));
    }

    public static async Task PostAsync(Exchange exchange)
    {
        var names = Array.FindAll(PostNames, each => QueryParameters.Has(exchange.Target.Query, each[0])) is [var only]
            ? only
            : throw ProblemException.BadRequest(NoAction);
        var query = new FileQuery(exchange, names);
        var (path, terms) = (query.Path, FileWrites.ReadTerms(exchange, query));
        if (query.Flag(Append))
        {
            await using var body = FileBodyStream.Open(exchange);
            var offset = query.Number("offset", 0, FileLimits.MaxFileBytes);
            await FileWrites.RunAsync(
                exchange, new AppendFileRequest(path, body.ToBody(query.Checksum), offset, ReadDescription(exchange, query), terms), hasBody: true);
            return;
        }

        NameRequest request = names[0] switch
        {
            MoveFrom => new MoveFileRequest(query.PathIn(MoveFrom), path, query.RevisionIn(SourceRevision), terms),
            CopyFrom => new CopyFileRequest(query.PathIn(CopyFrom), path, query.RevisionIn(SourceRevision), description: null, terms),
            _ => query.Flag(Undelete) ? new UndeleteFileRequest(path, query.RevisionIn("version"), terms) : throw ProblemException.BadRequest(NoAction),
        };
        var problem = (await BodyReader.ReadAsync(exchange, maxBytes: 0)).Problem;
        ProblemException.ThrowIfAny(problem?.Type == ProblemTypes.ValueTooLarge ? Problem.BadRequest($"A request with {names[0]} takes no body.") : problem);
        await FileWrites.RunAsync(exchange, request);
    }

    private static FileDescription ReadDescription(Exchange exchange, FileQuery query)
    {
        ProblemException.ThrowIfAny(RequestHeaders.ReadContentType(exchange, out var contentType));
        return new FileDescription { ContentType = contentType ?? "", Metadata = query.Metadata };
    }
}
