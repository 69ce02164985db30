using OrleansStore.Files.Contents;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Files.Names;

/// <summary>Writes a whole file from one body. An inline file takes one command, a file of one block its copies and one command.</summary>
/// <remarks>A longer file has an upload that owns its blocks until the commit. If this process dies, the upload expires.</remarks>
internal sealed class FilePut(FileScope scope, StoreFileInfo file, FileTerms terms)
{
    // For a shorter body, a check of the conditions in advance costs more than it can save.
    private const long MinBytesForEarlyCheck = 1 << 20;

    private readonly StoreKey _name = FileLimits.KeyOf(file.Path);
    private ContentId _content;
    private IDisposable? _renewal;

    /// <summary>Whether the new bytes keep everything else of a present file that the request does not set.</summary>
    public bool KeepsRest { get; init; }

    private StoreKey Upload => ContentKeys.Of(ContentKind.Upload, _content);

    /// <summary>Writes a new file with the bytes of an opened one, and with its description unless another is given.</summary>
    public static async ValueTask<FileWriteResult> CopyAsync(
        FileScope scope, OpenedFile source, string target, FileDescription? description, FileTerms terms, string request, CancellationToken cancellationToken)
    {
        var from = source.Info;
        var copy = (description ?? FileDescription.OfCopy(from)).ApplyTo(target);
        copy = await PublicAcl.DropIfBlockedAsync(scope, copy, cancellationToken);
        await using var bytes = source.OpenStream(0, from.Size, cancellationToken);
        return await new FilePut(scope, copy, terms).RunAsync(new FileBody(bytes) { Length = from.Size, Crc32C = from.Crc32C }, request, cancellationToken);
    }

    /// <param name="body">The bytes.</param>
    /// <param name="request">Describes the request for its receipt; null to describe it by the bytes.</param>
    /// <param name="cancellationToken">Ends the request.</param>
    public async ValueTask<FileWriteResult> RunAsync(FileBody body, string? request, CancellationToken cancellationToken)
    {
        using var quota = scope.Reserve(file.Path);
        var reader = new BodyReader(body, FileLimits.MaxFileBytes) { Quota = quota };

        // With an idempotency key, the conditions may fail because the first attempt has succeeded.
        if (terms is { HasConditions: true, IdempotencyKey: null } && body.Length is null or >= MinBytesForEarlyCheck)
        {
            terms.Verify(await scope.Records.GetAsync(_name, cancellationToken));
        }

        var commit = new NameCommit(scope, _name, terms);
        if (await reader.ReadIfShortAsync(scope.InlineBytes, cancellationToken) is { } bytes)
        {
            var inline = NameChange.Put(await CompleteAsync(body, reader, cancellationToken), bytes.Span, terms.Expiry, terms.Lease);
            return await commit.RunAsync(request ?? Describe(inline.File), plan => ContinueAsync(plan, inline, bytes), cancellationToken);
        }

        _content = ContentId.Create(FileHash.BitsOf(_name.Bytes.Span), scope.Runtime.Random);
        using var writer = new ContentWriter(scope, _content, part: 0, OpenUploadAsync);
        FileWriteResult? result = null;
        try
        {
            await writer.WriteAsync(reader, cancellationToken);
            await quota.ConfirmAsync(cancellationToken);
            var change = NameChange.Put(await CompleteAsync(body, reader, cancellationToken), [], terms.Expiry, terms.Lease);
            return result = await commit.RunAsync(
                request ?? Describe(change.File), async plan => Plan(plan, writer, await ContinueAsync(plan, change, default)), cancellationToken);
        }
        finally
        {
            _renewal?.Dispose();
            if (_renewal is not null && result?.File.Content != _content)
            {
                // If the commit is still under way, either it or this deletion finds the upload.
                scope.Start("abort the upload of a put", async (records, token) => await records.WriteAsync(Transaction.Of(Operation.Delete(Upload)), token));
            }
        }

        async ValueTask<NameChange> ContinueAsync(FilePlan plan, NameChange change, ReadOnlyMemory<byte> inlineBytes) =>
            KeepsRest && await commit.ReadAsync(plan, cancellationToken) is { } name
                ? NameChange.Continue(name, Inherit(change.File, FileRecordLayout.Decode(name)), inlineBytes.Span, terms)
                : change;
    }

    // The entity tag and the checksum describe the former bytes.
    private static StoreFileInfo Inherit(StoreFileInfo written, StoreFileInfo former) => written with
    {
        ContentType = written.ContentType.Length > 0 ? written.ContentType : former.ContentType,
        Metadata = written.Metadata.Count > 0 ? written.Metadata : former.Metadata,
        Attributes = CurrentPeriods.Clear(new ProtocolAttributes { Headers = former.Attributes.Headers }.WithHeader(Arrival.Header, value: null)),
    };

    private string Describe(StoreFileInfo written) =>
        FormattableString.Invariant($"{(KeepsRest ? "edit" : "put")}|{written.Size}|{written.Crc32C}|{written.ContentType}");

    private NameChange Plan(FilePlan plan, ContentWriter writer, NameChange change)
    {
        if (_renewal is not null)
        {
            plan.Require(Guard.Exists(Upload), static () =>
                new StoreException(ErrorCode.Unavailable, "The upload expired while the store was out of reach. Nothing changed.", isTransient: true));
            plan.Add(Operation.Delete(Upload).HandingOver());
        }

        writer.AddLastBlock(plan);
        return change with { Durability = writer.Durability };
    }

    private async ValueTask<StoreFileInfo> CompleteAsync(FileBody body, BodyReader reader, CancellationToken cancellationToken) => scope.Stamp(file) with
    {
        Attributes = CurrentPeriods.Clear(body.Complete is null ? file.Attributes : FileDescription.Checked(await reader.CompleteAsync(cancellationToken))),
        Size = reader.Length,
        Crc32C = reader.Crc32C,
        Content = _content,
        Modified = scope.Now,
    };

    private async Task OpenUploadAsync(CancellationToken cancellationToken)
    {
        var timeToLive = scope.Options.PutTimeToLive;
        var value = FileRecordLayout.Encode(new StoreFileInfo { Path = file.Path, Size = 0, Content = _content, IsPlainPut = true, Modified = scope.Now }, []);
        var put = Operation.Put(Upload, value, expiry: Expiry.After(timeToLive));
        _renewal = scope.Repeat(timeToLive / 4, "renew the upload of a put", async (records, token) =>
            await records.WriteAsync(Transaction.Of(put.HandingOver(), Guard.Exists(Upload)), token));
        try
        {
            await scope.Records.WriteAsync(Transaction.Of(put), cancellationToken);
        }
        catch (StoreException unknown) when (unknown.Code == ErrorCode.OutcomeUnknown)
        {
            throw new StoreException(ErrorCode.Unavailable, "The upload could not be recorded in time. Nothing changed. Try again.", true, unknown);
        }
    }
}
