namespace OrleansStore.Orleans.Tests.Support;

/// <summary>The state of an example grain.</summary>
public sealed record Cart
{
    public string? Text { get; set; }

    public static GrainState<Cart> State(string? text = null, string? etag = null) => new(new Cart { Text = text }) { ETag = etag };
}
