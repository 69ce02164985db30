namespace OrleansStore.Client.Pipeline;

/// <summary>A request whose result is a stream. <see cref="Request"/> lists all of them.</summary>
/// <typeparam name="TItem">The type of the items.</typeparam>
internal abstract record StreamRequest<TItem>;
