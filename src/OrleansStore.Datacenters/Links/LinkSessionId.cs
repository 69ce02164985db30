namespace OrleansStore.Datacenters.Links;

/// <summary>Pairs the control and bulk connections of one attempt. The dialling side chooses it.</summary>
/// <param name="Process">A random number that identifies the dialling process.</param>
/// <param name="Number">Counts the attempts of that process, from 1.</param>
internal readonly record struct LinkSessionId(ulong Process, ulong Number)
{
    /// <summary>
    /// Returns whether a connection of this session replaces <paramref name="current"/>. It does unless it belongs to the same or an older attempt of the same
    /// process. If the processes differ, the one that is dialling now is the live one.
    /// </summary>
    public bool Replaces(LinkSessionId current) => Process != current.Process || Number > current.Number;

    public override string ToString() => $"{Process:x16}/{Number}";
}
