namespace OrleansStore.Storage.Databases;

/// <summary>A snapshot that is being written or received. Its rows are not served before the switch.</summary>
/// <param name="Writer">The writer that owns it. The switch succeeds only while this is the newest writer.</param>
/// <param name="IsReceived">Whether another datacenter sends it, so that it is kept when this process ends.</param>
/// <param name="Revision">The bucket's revision in it.</param>
/// <param name="LastIndex">The last entry it covers.</param>
/// <param name="SizeBytes">The announced length of a received snapshot, or 0 for a snapshot taken locally.</param>
internal readonly record struct StagedSnapshot(ReplicaWriter Writer, bool IsReceived, Revision Revision, LogIndex LastIndex, long SizeBytes);
