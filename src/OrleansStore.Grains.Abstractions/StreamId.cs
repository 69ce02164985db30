using System.Globalization;

namespace OrleansStore.Grains.Abstractions;

/// <summary>A byte stream between two datacenters.</summary>
/// <param name="Value">A random value chosen by the datacenter that opened the stream, so that other datacenters cannot guess it.</param>
[GenerateSerializer, Immutable, Alias("orleansstore.stream")]
public readonly record struct StreamId([property: Id(0)] UInt128 Value)
{
    /// <summary>32 hexadecimal digits.</summary>
    public override string ToString() => Value.ToString("x32", CultureInfo.InvariantCulture);
}
