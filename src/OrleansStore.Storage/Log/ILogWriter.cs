namespace OrleansStore.Storage.Log;

/// <summary>The state of a replica's writer that the <see cref="AppendQueue"/> reads under its lock.</summary>
internal interface ILogWriter
{
    BucketId Bucket { get; }

    WriterEpoch Writer { get; }

    /// <summary>Whether this is still the newest writer of its bucket.</summary>
    bool IsOpen { get; }
}
