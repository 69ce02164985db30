using System.Reflection;
using Orleans.Streams;

namespace OrleansStore.Orleans.Streams;

/// <summary>The internal members of Orleans that the call filters of streams match by name.</summary>
internal static class OrleansInternals
{
    public const string Consumer = "Orleans.Streams.IStreamConsumerExtension";
    public const string Handshake = "GetSequenceToken";
    public const string Delivery = "DeliverBatch";
    public const string HandshakeToken = "Token";
    public const string Rendezvous = "Orleans.Streams.IPubSubRendezvousGrain";
    public const string Subscription = "RegisterConsumer";

    private const string Resuming = "A subscriber may not resume at its token";

    public static Requirement[] All { get; } =
    [
        new(Consumer, Handshake, [typeof(GuidId)], Resuming),
        new("Orleans.Streams.StreamHandshakeToken", $"get_{HandshakeToken}", [], Resuming),
        new(Consumer, Delivery, [typeof(GuidId), null, typeof(IBatchContainer)], "The events of a subscriber may become dead letters during an outage"),
        new(Rendezvous, Subscription, [null, typeof(QualifiedStreamId)], "A subscriber that rewinds may wait for the next event of its stream"),
    ];

    public static string? Version => typeof(IBatchContainer).Assembly.GetCustomAttribute<AssemblyFileVersionAttribute>()?.Version;

    /// <summary>A method that the loaded Orleans must have.</summary>
    /// <param name="Type">The full name of its type.</param>
    /// <param name="Method">Its name.</param>
    /// <param name="Arguments">The types of its first arguments; null for one that the filters do not read.</param>
    /// <param name="Loss">The consequence of its absence, as a sentence.</param>
    internal sealed record Requirement(string Type, string Method, Type?[] Arguments, string Loss)
    {
        public bool IsMet => typeof(IBatchContainer).Assembly.GetType(Type)?.GetMethods().Any(method => method.Name == Method
            && method.GetParameters() is var actual && actual.Length >= Arguments.Length
            && Arguments.Zip(actual).All(static pair => pair.First is null || pair.First == pair.Second.ParameterType)) == true;
    }
}
