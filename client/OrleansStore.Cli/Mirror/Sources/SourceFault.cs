namespace OrleansStore.Cli.Mirror.Sources;

/// <summary>The kinds of failures of a source, by what the mirror does next.</summary>
internal enum SourceFault
{
    /// <summary>The source did not answer. The mirror tries again from the same revision.</summary>
    Unavailable,

    /// <summary>The source no longer has the changes since the mirror's revision. The mirror lists all keys again.</summary>
    Compacted,

    /// <summary>The source refuses the request, or does not speak the protocol. The mirror stops.</summary>
    Refused,
}
