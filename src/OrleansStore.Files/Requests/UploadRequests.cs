using System.Collections.Immutable;
using System.Text;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Uploads;
using OrleansStore.Placement.Hashing;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Files.Requests;

/// <summary>Begins an upload in parts.</summary>
internal sealed class CreateUploadRequest(string path, FileDescription description) : FileRequest<FileUploadInfo>
{
    private StoreKey _name;

    public override string OperationName => "upload-create";

    public override void RequireAccess(AccessCheck access) => access.File(StoreAction.Write, _name);

    protected override ValueTask ValidateAsync(FileScope scope, CancellationToken cancellationToken)
    {
        _name = FileLimits.KeyOf(path);
        return default;
    }

    protected override async ValueTask<FileUploadInfo> RunAsync(FileScope scope, CancellationToken cancellationToken)
    {
        var (content, timeToLive) = (ContentId.Create(FileHash.BitsOf(_name.Bytes.Span), scope.Runtime.Random), scope.Options.UploadTimeToLive);
        var upload = description.ApplyTo(path) with { Content = content, Modified = scope.Now, ExpiresAt = scope.Now + timeToLive };
        await scope.Records.WriteAsync(Transaction.Of(UploadRecords.Put(upload, timeToLive)), cancellationToken);
        return UploadRecords.Describe(upload);
    }
}

/// <summary>A request to an open upload. It needs the right write on the upload's path.</summary>
/// <param name="name">The upload.</param>
/// <param name="precedesWrite">Whether a write follows that fails if the upload has ended. The nearest replica may then answer.</param>
internal abstract class UploadRequest<TResult>(UploadName name, bool precedesWrite = true) : FileRequest<TResult>
{
    /// <summary>The upload. It is set by the validation.</summary>
    protected StoreFileInfo Upload { get; private set; } = null!;

    public sealed override void RequireAccess(AccessCheck access) => access.File(StoreAction.Write, FileLimits.KeyOf(Upload.Path));

    protected sealed override async ValueTask ValidateAsync(FileScope scope, CancellationToken cancellationToken) =>
        Upload = (precedesWrite ? await name.FindNearbyAsync(scope.Records, cancellationToken) : null)
            ?? await name.FindAsync(scope.Records, cancellationToken);
}

/// <summary>Returns an upload with all its parts, in the order of their numbers. If it precedes a write, it returns no parts.</summary>
internal sealed class GetUploadRequest(UploadName name, bool precedesWrite = false)
    : UploadRequest<(FileUploadInfo Upload, ImmutableArray<FilePartInfo> Parts)>(name, precedesWrite)
{
    private readonly bool _includesParts = !precedesWrite;

    public override string OperationName => "upload-read";

    protected override async ValueTask<(FileUploadInfo Upload, ImmutableArray<FilePartInfo> Parts)> RunAsync(
        FileScope scope, CancellationToken cancellationToken) =>
        (UploadRecords.Describe(Upload), _includesParts ? await UploadRecords.ReadPartsAsync(scope.Records, Upload.Content, cancellationToken) : []);
}

/// <summary>Ends an upload without a file. Its blocks go to the trash.</summary>
internal sealed class AbortUploadRequest(UploadName name) : UploadRequest<bool>(name)
{
    public override string OperationName => "upload-abort";

    protected override async ValueTask<bool> RunAsync(FileScope scope, CancellationToken cancellationToken)
    {
        var deletion = Transaction.Of(Operation.Delete(ContentKeys.Of(ContentKind.Upload, Upload.Content)));
        return (await scope.Records.WriteAsync(deletion, cancellationToken)).Status == WriteStatus.Applied ? true : throw FilePlan.UploadGone();
    }
}

/// <summary>Stores one part, replaces an earlier part of that number, and renews the upload.</summary>
internal sealed class PutPartRequest(UploadName name, int number, FileBody body) : UploadRequest<FilePartInfo>(name)
{
    public override string OperationName => "upload-part";

    public override bool MayWaitLong => body.Length is null or > FileLimits.MaxBlockBytes;

    protected override async ValueTask<FilePartInfo> RunAsync(FileScope scope, CancellationToken cancellationToken)
    {
        if (number is < 1 or > FileLimits.MaxParts)
        {
            throw new StoreException(ErrorCode.BadRequest, $"The number of a part must be from 1 to {FileLimits.MaxParts}, not {number}.");
        }

        using var quota = scope.Reserve(Upload.Path, ContentKeys.Part(Upload.Content, number));
        var (id, reader) = (scope.Runtime.Random.NextUInt64() | 1, new BodyReader(body, FileLimits.MaxFileBytes) { Quota = quota });
        using var writer = new ContentWriter(scope, Upload.Content, id);
        await writer.WriteAsync(reader, cancellationToken);
        await quota.ConfirmAsync(cancellationToken);
        var attributes = FileDescription.Checked(await reader.CompleteAsync(cancellationToken));
        var part = new FilePartInfo(number, reader.Length, reader.Crc32C, scope.Now) { Id = id, Durability = writer.Durability ?? 0, Attributes = attributes };
        await FilePlan.RunAsync(scope, Plan, cancellationToken);
        return part;

        ValueTask Plan(FilePlan plan)
        {
            plan.RequireUpload(Upload.Content);
            plan.Add(UploadRecords.Put(Upload, scope.Options.UploadTimeToLive).HandingOver());
            plan.Add(UploadRecords.Put(Upload.Content, part));
            writer.AddLastBlock(plan);
            return default;
        }
    }
}

/// <summary>Lists open uploads in the byte order of their paths, and then of their ids. It needs the right write on the whole prefix.</summary>
/// <remarks>Uploads are stored by their ids, so every page reads all open uploads of the keyspace.</remarks>
/// <param name="prefix">Only paths that begin with this text.</param>
internal sealed class ListUploadsRequest(string prefix) : FileRequest<(ImmutableArray<FileUploadInfo> Uploads, bool HasMore)>
{
    private static readonly Comparer<(byte[] Path, string Id)> Order = Comparer<(byte[] Path, string Id)>.Create(static (left, right) =>
        left.Path.AsSpan().SequenceCompareTo(right.Path) is not 0 and var order ? order : string.CompareOrdinal(left.Id, right.Id));

    private byte[] _prefix = [];

    /// <summary>The page begins after this path and id.</summary>
    public (string Path, string Id) After { get; init; } = (string.Empty, string.Empty);

    public int Limit { get; init; } = FileLimits.MaxPageItems;

    public override string OperationName => "upload-list";

    public override void RequireAccess(AccessCheck access) => access.Files(StoreAction.DeleteRange, _prefix);

    protected override ValueTask ValidateAsync(FileScope scope, CancellationToken cancellationToken)
    {
        _prefix = FileLimits.Encode(prefix, "prefix");
        return Limit is >= 1 and <= FileLimits.MaxPageItems
            ? default
            : throw new StoreException(ErrorCode.BadRequest, $"The limit must be from 1 to {FileLimits.MaxPageItems}, not {Limit}.");
    }

    protected override async ValueTask<(ImmutableArray<FileUploadInfo> Uploads, bool HasMore)> RunAsync(FileScope scope, CancellationToken cancellationToken)
    {
        var (after, first) = ((Encoding.UTF8.GetBytes(After.Path), After.Id), new SortedList<(byte[] Path, string Id), FileUploadInfo>(Order));
        await foreach (var record in scope.Records.ScanAsync(new StoreKey(NamespaceId.Contents, (byte[])[(byte)ContentKind.Upload]), cancellationToken))
        {
            var upload = UploadRecords.FileOf(record);
            var place = (Path: Encoding.UTF8.GetBytes(upload.Path), Id: upload.Content.ToString());
            if (!upload.IsPlainPut && place.Path.AsSpan().StartsWith(_prefix) && Order.Compare(place, after) > 0)
            {
                first[place] = UploadRecords.Describe(upload);
                if (first.Count > Limit + 1)
                {
                    first.RemoveAt(Limit + 1);
                }
            }
        }

        return ([.. first.Values.Take(Limit)], first.Count > Limit);
    }
}
