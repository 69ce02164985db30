namespace OrleansStore.Archive.Targets;

/// <summary>A target that reports the progress of its transfers, so that a call that hangs can be told from a slow one.</summary>
internal interface IProgressTarget : IBackupTarget
{
    /// <summary>The time without progress after which the first attempt of a call is given up.</summary>
    TimeSpan StallTimeout { get; }

    /// <summary>Writes like <see cref="IBackupTarget.WriteAsync"/>, and calls <paramref name="progress"/> on any thread.</summary>
    Task WriteAsync(string name, ReadOnlyMemory<byte> content, Action progress, CancellationToken cancellationToken);

    /// <summary>Reads like <see cref="IBackupTarget.ReadAsync"/>, and calls <paramref name="progress"/> on any thread.</summary>
    Task<int?> ReadAsync(string name, Memory<byte> buffer, Action progress, CancellationToken cancellationToken);
}
