namespace OrleansStore.Buckets.History;

/// <summary>What the retention of a history needs to know about one revision.</summary>
/// <param name="Revision">The revision.</param>
/// <param name="Time">The applied time of its events.</param>
/// <param name="Count">The number of its events.</param>
/// <param name="Bytes">The sum of their <see cref="ChangeEvent.SizeBytes"/>.</param>
internal readonly record struct RevisionSummary(Revision Revision, WallTime Time, int Count, long Bytes);
