namespace OrleansStore.Files.Blocks;

/// <summary>A part of the <see cref="BlockPool"/>. Each has its own limit, so one kind of work cannot starve another, or wait for it in a cycle.</summary>
internal enum PoolShare
{
    /// <summary>Blocks that this silo fills for its callers, until they are stored. Half of the pool.</summary>
    Upload,

    /// <summary>Frames on their way to this silo's callers. A quarter of the pool.</summary>
    Read,

    /// <summary>Frames that this silo stores, passes on or reads for other silos, and those of repairs. A quarter of the pool.</summary>
    Hop,
}
