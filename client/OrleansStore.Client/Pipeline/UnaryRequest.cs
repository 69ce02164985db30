using System.Runtime.CompilerServices;

namespace OrleansStore.Client.Pipeline;

/// <summary>A request with one result. <see cref="Request"/> lists all of them.</summary>
/// <typeparam name="TResult">The type of the result.</typeparam>
internal abstract record UnaryRequest<TResult>
{
    /// <summary>Returns the result from a generic method that has matched its request against this type.</summary>
    /// <remarks>The match proves that both type parameters are the same type, but the compiler cannot see that. A cast through object would allocate.</remarks>
    public ValueTask<T> Return<T>(ValueTask<TResult> result) => this is UnaryRequest<T>
        ? Unsafe.As<ValueTask<TResult>, ValueTask<T>>(ref result)
        : throw new InvalidCastException($"{GetType().Name} returns {typeof(TResult).Name}, not {typeof(T).Name}.");
}
