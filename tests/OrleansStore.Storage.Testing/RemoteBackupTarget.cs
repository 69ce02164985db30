using OrleansStore.Archive.Targets;

namespace OrleansStore.Storage.Testing;

/// <summary>The ways in which one request to a <see cref="RemoteBackupTarget"/> can end.</summary>
internal enum TargetFault
{
    None,

    /// <summary>It fails without an effect.</summary>
    Failure,

    /// <summary>It gets no answer.</summary>
    Hang,

    /// <summary>It takes effect, but its answer breaks off.</summary>
    BrokenAnswer,

    /// <summary>It is refused, as the read of an archived object is.</summary>
    Refusal,

    /// <summary>A read or a list seems to succeed, but its answer has no content.</summary>
    EmptyAnswer,
}

/// <summary>Serves the objects of a target in memory as S3 would: with pages of 1,000 names, and with faults of single requests.</summary>
internal sealed class RemoteBackupTarget(MemoryBackupTarget objects) : IProgressTarget, IPagedTarget
{
    private const int PageNames = 1000;

    /// <summary>Chooses the fault of each request, given "write", "read", "list" or "delete" and the name.</summary>
    public Func<string, string, TargetFault> Fault { get; set; } = static (_, _) => TargetFault.None;

    public int Requests { get; private set; }

    public string Location => objects.Location;

    public TimeSpan StallTimeout => TimeSpan.FromSeconds(3);

    public Task WriteAsync(string name, ReadOnlyMemory<byte> content, Action progress, CancellationToken cancellationToken) =>
        WriteAsync(name, content, cancellationToken);

    public Task WriteAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) =>
        ChangeAsync("write", name, () => objects.WriteAsync(name, content, cancellationToken), cancellationToken);

    public Task<int?> ReadAsync(string name, Memory<byte> buffer, Action progress, CancellationToken cancellationToken) =>
        ReadAsync(name, buffer, cancellationToken);

    public Task<int?> ReadAsync(string name, Memory<byte> buffer, CancellationToken cancellationToken) =>
        ServeAsync("read", name, () => objects.ReadAsync(name, buffer, cancellationToken), cancellationToken);

    public async Task<(IReadOnlyList<string> Names, string? Next)> ListPageAsync(
        string folder, string? after, string? token, CancellationToken cancellationToken)
    {
        var rest = ListAsync(folder, cancellationToken).Where(name => string.CompareOrdinal(name, token ?? after) > 0);
        var names = await ServeAsync("list", folder, () => rest.Take(PageNames + 1).ToListAsync(cancellationToken).AsTask(), cancellationToken);
        return names.Count > PageNames ? (names[..PageNames], names[PageNames - 1]) : (names, null);
    }

    public IAsyncEnumerable<string> ListAsync(string folder, CancellationToken cancellationToken) => objects.ListAsync(folder, cancellationToken);

    public Task<IReadOnlyList<string>> ListFoldersAsync(CancellationToken cancellationToken) =>
        ServeAsync("list", string.Empty, () => objects.ListFoldersAsync(cancellationToken), cancellationToken);

    public Task DeleteAsync(string name, CancellationToken cancellationToken) =>
        ChangeAsync("delete", name, () => objects.DeleteAsync(name, cancellationToken), cancellationToken);

    private Task<bool> ChangeAsync(string action, string name, Func<Task> change, CancellationToken cancellationToken) => ServeAsync(
        action,
        name,
        async () =>
        {
            await change();
            return true;
        },
        cancellationToken);

    private async Task<T> ServeAsync<T>(string action, string name, Func<Task<T>> serve, CancellationToken cancellationToken)
    {
        Requests++;
        var fault = Fault(action, name);
        var result = await (fault switch
        {
            TargetFault.Failure => throw new IOException("Please reduce your request rate."),
            TargetFault.Refusal => throw new TargetRefusedException("The object is in an archive class."),
            TargetFault.Hang => new TaskCompletionSource<T>().Task.WaitAsync(cancellationToken),
            _ => serve(),
        });
        return (fault, result) switch
        {
            (TargetFault.BrokenAnswer, _) => throw new IOException("The response ended prematurely."),
            (TargetFault.EmptyAnswer, int) => (T)(object)0,
            (TargetFault.EmptyAnswer, List<string>) => (T)(object)new List<string>(),
            _ => result,
        };
    }
}
