using System.Collections.Immutable;
using OrleansStore.Client.Retries;

namespace OrleansStore.Client.Pipeline;

/// <summary>The transport for files, with everything that the views above it add to a request: a path prefix, locks and a session.</summary>
/// <param name="Transport">The transport of the keyspace.</param>
internal sealed record FileScope(IFileTransport Transport)
{
    /// <summary>The prefixes of all namespaces.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>The locks that protect every change, each with the callback for a refusal because a lock is lost.</summary>
    public ImmutableArray<(LockToken Token, Func<Task>? OnLost)> Locks { get; init; } = [];

    /// <summary>The position of the session, and the function that applies the session to a read; null without a session.</summary>
    public (StorePosition Position, Func<ReadOptions, ReadOptions> Track)? Session { get; init; }

    public bool KeepsContext => Transport.KeepsContext;

    /// <exception cref="NotSupportedException">The store is not one of this library.</exception>
    public static FileScope Of(IStore store) => (Arguments.NotNull(store) is IForwardingStore own ? own.Transport : new CustomStoreTransport(store)).Files;

    /// <exception cref="ArgumentException">The path is invalid.</exception>
    public static string CheckPath(string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        Check(() => FileLimits.Encode(path, "path"), nameof(path));
        return path;
    }

    /// <summary>Returns the whole path of a file.</summary>
    /// <exception cref="ArgumentException">The path is invalid.</exception>
    public string Qualify(string path) => CheckPath(string.IsNullOrEmpty(path) ? path : Prefix + path);

    /// <summary>Returns the whole prefix.</summary>
    /// <exception cref="ArgumentException">The prefix is invalid.</exception>
    public string QualifyPrefix(string prefix)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        Check(() => FileLimits.Encode(Prefix + prefix, "prefix"), nameof(prefix));
        return Prefix + prefix;
    }

    /// <summary>Whether a whole path names something in the namespace. The marker of the namespace's own directory does not.</summary>
    public bool Contains(string path) => path.Length > Prefix.Length && path.StartsWith(Prefix, StringComparison.Ordinal);

    public string Strip(string path) => path[Prefix.Length..];

    /// <summary>Returns a file as the caller sees it.</summary>
    public StoreFileInfo Strip(StoreFileInfo file) =>
        file with { Path = Strip(file.Path), ContentType = file.ContentType.Length > 0 ? file.ContentType : StoreItem.DefaultContentType };

    public ReadOptions ForRead(ReadOptions? options) => Session is { } session ? session.Track(options ?? ReadOptions.Default) : options ?? ReadOptions.Default;

    /// <summary>Adds the locks, the session and, unless the caller gave one, a new idempotency key.</summary>
    /// <exception cref="ArgumentException">The content type or the metadata is invalid.</exception>
    public T ForChange<T>(T? options)
        where T : FileChangeOptions, new()
    {
        options ??= new T();
        GeneratedKey.ThrowIfTooOld(options.IdempotencyKey, Transport.Retries.Time);
        if (options is FileWriteOptions write)
        {
            Check(() => FileLimits.CheckDescription(write.ContentType ?? "", write.Metadata), nameof(options));
        }

        return (T)((FileChangeOptions)options with
        {
            IdempotencyKey = options.IdempotencyKey ?? Transport.Retries.CreateKey(),
            Locks = [.. Locks.Select(static held => held.Token)],
            Seen = Session?.Position ?? options.Seen,
        });
    }

    /// <summary>Waits for a change, and informs the holders if the store refuses it because a lock is lost.</summary>
    public async ValueTask<T> ChangeAsync<T>(ValueTask<T> change)
    {
        try
        {
            return await change.ConfigureAwait(KeepsContext);
        }
        catch (StoreException e) when (e.Code == ErrorCode.LockLost)
        {
            await Task.WhenAll(Locks.Select(static held => held.OnLost?.Invoke() ?? Task.CompletedTask)).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Waits for a change that writes a file, and returns the result as the caller sees it.</summary>
    public async ValueTask<FileWriteResult> WriteAsync(ValueTask<FileWriteResult> write)
    {
        var result = await ChangeAsync(write).ConfigureAwait(false);
        return result with { File = Strip(result.File) };
    }

    // The store's checks report a bad request. In the client, the same mistake is an invalid argument.
    private static void Check(Action check, string name)
    {
        try
        {
            check();
        }
        catch (StoreException e)
        {
            throw new ArgumentException(e.Message, name, e);
        }
    }
}
