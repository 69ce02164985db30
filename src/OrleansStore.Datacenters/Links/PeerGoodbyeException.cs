namespace OrleansStore.Datacenters.Links;

/// <summary>Thrown when the peer refuses the connection, or when this side refuses it after checking the peer's hello.</summary>
internal sealed class PeerGoodbyeException : Exception
{
    public PeerGoodbyeException()
        : this(new Goodbye(IsRefusal: false, "no reason given"))
    {
    }

    public PeerGoodbyeException(string message)
        : this(new Goodbye(IsRefusal: false, message))
    {
    }

    public PeerGoodbyeException(string message, Exception innerException)
        : base(message, innerException) => Goodbye = new Goodbye(IsRefusal: false, message);

    public PeerGoodbyeException(Goodbye goodbye)
        : base(goodbye.Reason) => Goodbye = goodbye;

    public Goodbye Goodbye { get; }
}
