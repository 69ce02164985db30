using System.Buffers;

namespace System;

/// <summary>Methods that .NET 9 and 10 added to spans, for the net8.0 build.</summary>
internal static class SpanExtensions
{
    /// <summary>Returns the ranges between the separators, including empty ones.</summary>
    public static List<Range> Split<T>(this ReadOnlySpan<T> source, T separator)
        where T : IEquatable<T>
    {
        List<Range> ranges = [];
        var start = 0;
        while (source[start..].IndexOf(separator) is >= 0 and var length)
        {
            ranges.Add(start..(start + length));
            start += length + 1;
        }

        ranges.Add(start..source.Length);
        return ranges;
    }

    /// <summary>Counts the elements that are among the values.</summary>
    public static int CountAny(this ReadOnlySpan<byte> source, SearchValues<byte> values)
    {
        var count = 0;
        foreach (var element in source)
        {
            count += values.Contains(element) ? 1 : 0;
        }

        return count;
    }
}
