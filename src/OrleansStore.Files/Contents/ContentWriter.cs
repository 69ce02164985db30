using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Contents;

/// <summary>
/// Splits a body into blocks, stores them, and names all but the last under the upload of their content. The last block is left to the caller's commit, so a
/// file of one block needs no upload.
/// </summary>
/// <remarks>It fills one block while two are stored, or up to eight if the disks are distant and memory is free.</remarks>
/// <param name="scope">The request.</param>
/// <param name="content">The content.</param>
/// <param name="part">The part that the blocks belong to.</param>
/// <param name="openUploadAsync">Creates the upload before the first block is named; null if it exists.</param>
internal sealed class ContentWriter(FileScope scope, ContentId content, ulong part, Func<CancellationToken, Task>? openUploadAsync = null) : IDisposable
{
    private const int UsualBlocksInFlight = 2;
    private const int MaxBlocksInFlight = 8;

    private NewBlock? _last;
    private Task? _upload;
    private long _length;

    /// <summary>The least number of copies of the blocks that are named; <see cref="int.MaxValue"/> if there is none.</summary>
    private int _durability = int.MaxValue;

    /// <summary>The least number of copies of any block; null for an empty body.</summary>
    public int? Durability => _length == 0 ? null : Math.Min(_durability, _last?.Durability ?? int.MaxValue);

    /// <summary>Fills a block, and returns whether the body has ended.</summary>
    public static async ValueTask<bool> FillAsync(IBlockDraft draft, BodyReader body, CancellationToken cancellationToken)
    {
        while (!await body.IsAtEndAsync(cancellationToken))
        {
            var space = await draft.GetMemoryAsync(cancellationToken);
            if (space.IsEmpty)
            {
                return false;
            }

            draft.Advance(await body.ReadAsync(space, cancellationToken));
        }

        return true;
    }

    /// <summary>Writes the whole body.</summary>
    public async ValueTask WriteAsync(BodyReader body, CancellationToken cancellationToken)
    {
        using var failure = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var inFlight = new Queue<Task<int>>();
        try
        {
            while (await FillNextAsync(body, cancellationToken) is { } full)
            {
                inFlight.Enqueue(StoreAndNameAsync(full, _length, failure.Token));
                while (IsTooMany(inFlight.Count) || (inFlight.TryPeek(out var oldest) && oldest.IsCompleted))
                {
                    _durability = Math.Min(_durability, await inFlight.Dequeue());
                }
            }

            await (_last?.StoreAsync(content, cancellationToken) ?? default);
            while (inFlight.Count > 0)
            {
                _durability = Math.Min(_durability, await inFlight.Dequeue());
            }
        }
        finally
        {
            if (inFlight.Count > 0)
            {
                // The request already fails with the first error, so those of the other blocks add nothing.
                failure.Cancel();
                await ((Task)Task.WhenAll(inFlight)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            }
        }
    }

    /// <summary>Names the last block in the commit.</summary>
    public void AddLastBlock(FilePlan plan)
    {
        if (_last is not null)
        {
            plan.Add(_last, part, _length);
        }
    }

    public void Dispose() => _last?.Dispose();

    private bool IsTooMany(int blocks) => blocks > MaxBlocksInFlight || (blocks > UsualBlocksInFlight && !scope.Runtime.Blocks.WantsMoreBlocks);

    /// <summary>Returns the next block, which the caller then owns, or null if the body has ended.</summary>
    private async ValueTask<NewBlock?> FillNextAsync(BodyReader body, CancellationToken cancellationToken)
    {
        var draft = scope.Runtime.Blocks.Begin(scope.Records.Keyspace, scope.Options.BlockBytes, isFirst: _length == 0);
        var block = _last = new NewBlock(scope, draft);
        var hasEnded = await FillAsync(draft, body, cancellationToken);
        _length += block.Length;
        if (!hasEnded)
        {
            _last = null;
            return block;
        }

        if (block.Length == 0)
        {
            _last = null;
            block.Dispose();
        }

        return null;
    }

    private async Task<int> StoreAndNameAsync(NewBlock block, long end, CancellationToken cancellationToken)
    {
        using (block)
        {
            _upload ??= openUploadAsync?.Invoke(cancellationToken) ?? Task.CompletedTask;
            await Task.WhenAll(_upload, block.StoreAsync(content, cancellationToken).AsTask());
            try
            {
                await FilePlan.RunAsync(scope, Plan, cancellationToken);
            }
            catch (StoreException unknown) when (unknown.Code == ErrorCode.OutcomeUnknown)
            {
                throw new StoreException(ErrorCode.Unavailable, "A block could not be recorded in time. Nothing changed. Try again.", true, unknown);
            }

            return block.Durability;
        }

        ValueTask Plan(FilePlan plan)
        {
            plan.RequireUpload(content);
            plan.Add(block, part, end);
            return default;
        }
    }
}
