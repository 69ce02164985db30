using OrleansStore.Files.Appends;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Quotas;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Files.Names;

/// <summary>Adds one body to the end of a file, all or nothing, and creates the file if it is missing.</summary>
/// <remarks>
/// The bytes become one block. Its copies do not depend on its offset, so after a conflict with another append only the command is repeated. An inline file
/// that outgrows its name gets a content whose first block has the former bytes.
/// </remarks>
/// <param name="scope">The request.</param>
/// <param name="empty">The file to append to if there is none.</param>
/// <param name="offset">The size that the file must have; null for any.</param>
/// <param name="terms">The conditions.</param>
internal sealed class FileAppend(FileScope scope, StoreFileInfo empty, long? offset, FileTerms terms) : IDisposable
{
    private readonly StoreKey _name = FileLimits.KeyOf(empty.Path);
    private readonly QuotaReservation _quota = scope.Reserve(empty.Path);
    private ReadOnlyMemory<byte>? _shortBody;
    private NewBlock? _appended;
    private NewBlock? _formerBytes;

    // The content that this request would create, and the existing one that it has begun to extend.
    private ContentId _created;
    private ContentId _extended;

    public async ValueTask<FileWriteResult> RunAsync(FileBody body, CancellationToken cancellationToken)
    {
        var reader = new BodyReader(body, FileLimits.MaxBlockBytes);
        _shortBody = await reader.ReadIfShortAsync(scope.InlineBytes, cancellationToken);
        _appended = _shortBody is null ? await FillAsync(reader, cancellationToken) : null;
        await reader.CompleteAsync(cancellationToken);
        var commit = new NameCommit(scope, _name, terms);
        var request = FormattableString.Invariant($"append|{reader.Length}|{reader.Crc32C}|{offset}");
        if (offset is not null || terms is not { HasConditions: false, Locks: [], Lease: null, Expiry.Kind: ExpiryKind.Never })
        {
            return await commit.RunAsync(
                request, async plan => await PlanAsync(plan, await commit.ReadAsync(plan, cancellationToken), reader, cancellationToken), cancellationToken);
        }

        using var entry = scope.Runtime.Appends.CreateEntry(scope.Records.Keyspace, empty.Path);
        return await commit.RunAsync(request, plan => PlanInTurnAsync(plan, entry.NextTurn(), reader, cancellationToken), cancellationToken);
    }

    public void Dispose()
    {
        _quota.Dispose();
        _appended?.Dispose();
        _formerBytes?.Dispose();
    }

    private static ContentId ContentOf(StoreRecord name) => FileRecordLayout.ContentOf(name.Value.Span);

    /// <summary>Plans the append on top of its predecessor in the round, or else on the name that it has read.</summary>
    private async ValueTask<NameChange> PlanInTurnAsync(FilePlan plan, AppendTurn turn, BodyReader body, CancellationToken cancellationToken)
    {
        await AwaitOthersAsync(turn.Begun, cancellationToken);
        var name = await scope.Records.GetAsync(_name, cancellationToken);
        if (name is not null && ContentOf(name) != ContentId.None)
        {
            // This stores the block while the others store theirs.
            await PlanAsync(new FilePlan(), name, body, cancellationToken);
        }

        await AwaitOthersAsync(turn.Predecessor, cancellationToken);

        // A name that may never exist must not cause a refusal.
        if (await turn.Predecessor is { } expected && name is not null && ContentOf(expected.Record) == ContentOf(name)
            && FileRecordLayout.SizeOf(expected.Record.Value.Span) + body.Length <= FileLimits.MaxFileBytes)
        {
            name = expected.Record;
            Array.ForEach(expected.Guards, plan.DependOn);
        }
        else
        {
            plan.DependOn(_name, name);
        }

        var change = await PlanAsync(plan, name, body, cancellationToken);
        var next = turn.HasSuccessor && name is not null ? ExpectedName.After(name, change.Step, scope.Runtime.Random) : null;
        if (next is not null)
        {
            plan.Add(next.Proof);
        }

        plan.OnSent = () => turn.Pass(next);
        return change;
    }

    private async Task AwaitOthersAsync(Task others, CancellationToken cancellationToken)
    {
        try
        {
            await others.WaitAsync(scope.Records.Context.Timeout, scope.Router.Time, cancellationToken);
        }
        catch (TimeoutException)
        {
            throw FilePlan.Contended();
        }
    }

    private async ValueTask<NameChange> PlanAsync(FilePlan plan, StoreRecord? name, BodyReader body, CancellationToken cancellationToken)
    {
        scope.RequireUnversioned(name, "appended to");
        var former = name is null ? empty : FileRecordLayout.Decode(name);
        Check(former, body.Length);
        await _quota.AppendAsync(body.Length, cancellationToken);
        var file = former with
        {
            Size = former.Size + body.Length,
            Crc32C = Castagnoli.Concatenate(former.Crc32C, body.Crc32C, body.Length),
            Modified = scope.Now,
            Attributes = new ProtocolAttributes { Headers = former.Attributes.Headers },
        };
        var inlineBytes = name is null ? default : FileRecordLayout.TailOf(name.Value);
        if (body.Length == 0 || (former.Content == ContentId.None && _shortBody is not null && file.Size <= scope.InlineBytes))
        {
            return Change(name, file, [.. inlineBytes.Span, .. _shortBody.GetValueOrDefault().Span]);
        }

        _extended = former.Content;
        file = file with { Content = former.Content == ContentId.None ? CreateContent() : former.Content };
        _appended ??= await FillAsync(_shortBody!.Value, cancellationToken);
        if (_appended.Content != file.Content)
        {
            await _appended.StoreAsync(file.Content, cancellationToken);
        }

        plan.Add(_appended, part: 0, file.Size - (await new BlockFinder(scope.Records, file).GetLayoutAsync(cancellationToken)).Size);
        if (!inlineBytes.IsEmpty)
        {
            _formerBytes?.Dispose();
            _formerBytes = await FillAsync(inlineBytes, cancellationToken);
            await _formerBytes.StoreAsync(file.Content, cancellationToken);
            plan.Add(_formerBytes, part: 0, inlineBytes.Length);
        }

        return Change(name, file, []) with { Durability = Math.Min(_appended.Durability, inlineBytes.IsEmpty ? int.MaxValue : _formerBytes!.Durability) };
    }

    private void Check(StoreFileInfo former, long length)
    {
        if (offset is { } size && size != former.Size)
        {
            throw new StoreException(ErrorCode.PreconditionFailed, $"The file has {former.Size} bytes, not {size}. Nothing changed.");
        }

        if (_extended != ContentId.None && _extended != former.Content)
        {
            throw new StoreException(ErrorCode.FileChanged, "The file was replaced, moved or deleted during the append. Nothing was appended.");
        }

        if (former.Size + length > FileLimits.MaxFileBytes)
        {
            throw new StoreException(ErrorCode.ValueTooLarge, $"A file can have at most {FileLimits.MaxFileBytes} bytes. Nothing changed.");
        }
    }

    private NameChange Change(StoreRecord? name, StoreFileInfo file, ReadOnlySpan<byte> inlineBytes) =>
        name is null ? NameChange.Put(file, inlineBytes, terms.Expiry, terms.Lease) : NameChange.Continue(name, file, inlineBytes, terms).KeepingContent();

    private ContentId CreateContent() =>
        _created == ContentId.None ? _created = ContentId.Create(FileHash.BitsOf(_name.Bytes.Span), scope.Runtime.Random) : _created;

    private async ValueTask<NewBlock> FillAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        using var stream = new MemoryStream(bytes.ToArray());
        return await FillAsync(new BodyReader(new FileBody(stream) { Length = bytes.Length }, bytes.Length), cancellationToken);
    }

    private async ValueTask<NewBlock> FillAsync(BodyReader body, CancellationToken cancellationToken)
    {
        var draft = scope.Runtime.Blocks.Begin(scope.Records.Keyspace, FileLimits.MaxBlockBytes, isFirst: true);
        try
        {
            // If a block is closed before the body has ended, the body is too long, which the read reports, or memory is short.
            return await ContentWriter.FillAsync(draft, body, cancellationToken) || await body.ReadAsync(new byte[1], cancellationToken) == 0
                ? new NewBlock(scope, draft)
                : throw new StoreException(ErrorCode.Throttled, "The memory for transfers is used up. Nothing changed. Try again.", isTransient: true);
        }
        catch
        {
            draft.Dispose();
            throw;
        }
    }
}
