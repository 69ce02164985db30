using System.Runtime.CompilerServices;
using OrleansStore.Archive.Targets;

namespace OrleansStore.Storage.Testing;

/// <summary>A backup target in memory. Its calls complete synchronously unless <see cref="Before"/> delays them.</summary>
public sealed class MemoryBackupTarget : IBackupTarget
{
    /// <summary>The objects by name. Lock it to use it while a backup runs.</summary>
    public SortedDictionary<string, byte[]> Objects { get; init; } = new(StringComparer.Ordinal);

    /// <summary>Runs before each call with "write", "read", "list" or "delete" and the name. It may wait, or throw an <see cref="IOException"/>.</summary>
    public Func<string, string, Task>? Before { get; set; }

    /// <inheritdoc/>
    public string Location { get; init; } = "memory";

    /// <inheritdoc/>
    public async Task WriteAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        await EnterAsync("write", name, cancellationToken);
        lock (Objects)
        {
            Objects[name] = content.ToArray();
        }
    }

    /// <inheritdoc/>
    public async Task<int?> ReadAsync(string name, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        await EnterAsync("read", name, cancellationToken);
        lock (Objects)
        {
            if (!Objects.TryGetValue(name, out var content))
            {
                return null;
            }

            var length = Math.Min(content.Length, buffer.Length);
            content.AsMemory(0, length).CopyTo(buffer);
            return length;
        }
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<string> ListAsync(string folder, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await EnterAsync("list", folder, cancellationToken);
        foreach (var name in Names().Where(name => name.StartsWith(folder + "/", StringComparison.Ordinal)))
        {
            yield return name;
        }
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> ListFoldersAsync(CancellationToken cancellationToken)
    {
        await EnterAsync("list", string.Empty, cancellationToken);
        return [.. Names().Select(name => name.Split('/')[0]).Distinct()];
    }

    /// <inheritdoc/>
    public async Task DeleteAsync(string name, CancellationToken cancellationToken)
    {
        await EnterAsync("delete", name, cancellationToken);
        lock (Objects)
        {
            Objects.Remove(name);
        }
    }

    /// <summary>Returns the names of all objects, in order.</summary>
    public string[] Names()
    {
        lock (Objects)
        {
            return [.. Objects.Keys];
        }
    }

    private Task EnterAsync(string action, string name, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return Before?.Invoke(action, name).WaitAsync(cancellationToken) ?? Task.CompletedTask;
    }
}
