namespace OrleansStore.Buckets.Snapshots;

/// <summary>The parts of an encoded state, in their order.</summary>
internal enum StateSection
{
    Header = 1,
    Settings = 2,
    Records = 3,
    Sessions = 4,
    SessionResults = 5,
    Keys = 6,
    Parts = 7,
    History = 8,
    Hash = 9,
    End = 10,
}
