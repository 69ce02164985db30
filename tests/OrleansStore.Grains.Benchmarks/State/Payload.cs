namespace OrleansStore.Grains.Benchmarks.State;

/// <summary>The state of the benchmark's grains. The default serializer of Orleans stores it as JSON.</summary>
public sealed class Payload
{
    public string? Text { get; set; }
}
