namespace OrleansStore.Cli.Bench;

/// <summary>The operation of one request.</summary>
internal enum BenchOperation
{
    Get = 1,

    Put = 2,

    /// <summary>A put that requires the record to have a given revision. Revision 0 requires that the record does not exist.</summary>
    ConditionalPut = 3,
}
