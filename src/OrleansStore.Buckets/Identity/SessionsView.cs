namespace OrleansStore.Buckets.Identity;

/// <summary>The sessions of a bucket at one moment, in the order of a snapshot. The arrays and their items never change.</summary>
/// <param name="Sessions">The bytes of each <see cref="SessionItem"/>, by session id.</param>
/// <param name="Results">The bytes of each <see cref="SessionResultItem"/>, by session id and sequence number.</param>
internal readonly record struct SessionsView(byte[][] Sessions, byte[][] Results);
