using OrleansStore.Buckets.Restores;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Records;
using OrleansStore.Placement.Hashing;
using OrleansStore.Service;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Restores;

namespace OrleansStore.Files.Loading;

/// <summary>Writes one file of a backup under a new content id, to the disks of this store.</summary>
/// <remarks>
/// An upload owns the blocks until the step that loads the name takes them over. If this process dies, the upload expires and its blocks are collected.
/// </remarks>
internal sealed class FileLoader
{
    private static readonly TimeSpan StepTimeout = TimeSpan.FromSeconds(30);

    private readonly RestoreChannel _channel;
    private readonly FileScope _scope;
    private readonly StoreRecord _name;
    private readonly StoreFileInfo _file;
    private readonly Operation _upload;

    /// <param name="channel">The keyspace that is being restored.</param>
    /// <param name="name">The name in the backup. It is not that of an inline file.</param>
    public FileLoader(RestoreChannel channel, StoreRecord name)
    {
        (_channel, _name) = (channel, name);
        _scope = new FileScope(channel.Router, new RequestContext(StepTimeout, InternalPrincipal.Store));
        var content = ContentId.Create(FileHash.BitsOf(VersionKeys.PathOf(name.Key.Bytes.Span)), _scope.Runtime.Random);

        // A derived entity tag depends on the content id, so the original one is stored.
        var original = FileRecordLayout.Decode(name);
        _file = original with { Content = content, Attributes = original.Attributes with { EntityTag = EntityTags.Of(original) } };
        var upload = new StoreFileInfo { Path = _file.Path, Size = 0, Content = content, IsPlainPut = true, Modified = _scope.Now };
        _upload = Operation.Put(
            ContentKeys.Of(ContentKind.Upload, content), FileRecordLayout.Encode(upload, []), expiry: Expiry.After(_scope.Options.PutTimeToLive));
    }

    /// <summary>Stores the blocks, compares their checksum with that in the name, and loads the name.</summary>
    /// <param name="layout">The parts of a file that was uploaded in parts; null for another file.</param>
    /// <param name="bytes">The bytes of the whole file, in order.</param>
    /// <param name="cancellationToken">Ends the work.</param>
    /// <exception cref="StoreException">The bytes do not match the name, or the store has failed.</exception>
    public async Task LoadAsync(PartLayout? layout, IAsyncEnumerable<ReadOnlyMemory<byte>> bytes, CancellationToken cancellationToken)
    {
        await _scope.Records.WriteAsync(Transaction.Of(_upload), cancellationToken);
        using var renewal = _scope.Repeat(_scope.Options.PutTimeToLive / 4, "renew the upload of a restored file", async (records, token) =>
            await records.WriteAsync(Transaction.Of(_upload.HandingOver(), Guard.Exists(_upload.Key)), token));

        await using var source = new PieceStream(bytes.GetAsyncEnumerator(cancellationToken));
        var checksum = 0U;

        // Part 0 has the blocks of a plain put, and those that were appended to the other parts.
        foreach (var (part, size) in (layout ?? PartLayout.Empty).Parts.Add((0, _file.Size - (layout?.Size ?? 0))).Where(static part => part.Item2 > 0))
        {
            checksum = Castagnoli.Concatenate(checksum, await WritePartAsync(part, source.Take(size), size, cancellationToken), size);
        }

        BodyReader.CheckChecksum(_file.Crc32C, checksum);
        if (layout is not null)
        {
            await WriteAsync(plan => plan.Add(Operation.Put(ContentKeys.Of(ContentKind.Layout, _file.Content), layout.Encode())), cancellationToken);
        }

        var batch = new RecordBatch();
        batch.Add(_name with { Value = FileRecordLayout.Encode(_file with { HasLayout = layout is not null }, []) });
        await _channel.LoadAsync(_channel.Router.BucketOf(_name.Key), batch, cancellationToken);
    }

    /// <returns>The checksum of the part.</returns>
    private async Task<uint> WritePartAsync(ulong part, Stream bytes, long size, CancellationToken cancellationToken)
    {
        var reader = new BodyReader(new FileBody(bytes) { Length = size }, FileLimits.MaxFileBytes);
        using var writer = new ContentWriter(_scope, _file.Content, part);
        await writer.WriteAsync(reader, cancellationToken);
        await WriteAsync(writer.AddLastBlock, cancellationToken);
        return reader.Crc32C;
    }

    private async Task WriteAsync(Action<FilePlan> addSteps, CancellationToken cancellationToken) => await FilePlan.RunAsync(
        _scope,
        plan =>
        {
            plan.RequireUpload(_file.Content);
            addSteps(plan);
            return default;
        },
        cancellationToken);
}
