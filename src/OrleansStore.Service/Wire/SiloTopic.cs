namespace OrleansStore.Service.Wire;

/// <summary>The subject of a <see cref="SiloMessage"/>. The values are part of the wire format: append only, and 0 is never valid.</summary>
internal enum SiloTopic : byte
{
    Reply = 1,

    /// <summary>A reply whose body is the text of an error.</summary>
    Failure = 2,

    Load = 3,
    StopAdvice = 4,
    ProposeTopology = 5,
    Scan = 14,
    LogEnds = 15,
    PrepareSplit = 16,

    /// <summary>A <see cref="Scan"/> whose answer has the log index of each bucket. Release 0.4 does not know it.</summary>
    IndexedScan = 24,

    /// <summary>Whether a silo knows an earlier folder of another one. Release 0.4 does not know it.</summary>
    Predecessor = 25,
}
