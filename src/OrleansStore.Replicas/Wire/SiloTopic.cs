namespace OrleansStore.Service.Wire;

/// <summary>The subject of a <see cref="SiloMessage"/>. The values are part of the wire format: append only, and 0 and 14 are never valid.</summary>
internal enum SiloTopic : byte
{
    Reply = 1,

    /// <summary>A reply whose body is the text of an error.</summary>
    Failure = 2,

    Load = 3,
    StopAdvice = 4,
    ProposeTopology = 5,
    LogEnds = 15,
    PrepareSplit = 16,
    Scan = 24,

    /// <summary>Whether a silo knows an earlier folder of another one.</summary>
    Predecessor = 25,
}
