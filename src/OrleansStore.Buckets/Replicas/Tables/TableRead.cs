using OrleansStore.Tables;

namespace OrleansStore.Buckets.Replicas.Tables;

/// <summary>Work that may wait for the disk, so that the driver runs it outside the turns.</summary>
/// <param name="Tables">The tables that it reads. The driver releases this pin afterwards.</param>
/// <param name="Run">The work, which touches only its own copy of the state.</param>
/// <param name="Complete">Must be called in a later turn, even if the work has failed.</param>
internal sealed record TableRead(TablePin Tables, Action Run, Action Complete);
