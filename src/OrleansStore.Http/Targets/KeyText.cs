using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Unicode;
using OrleansStore.Contract;
using OrleansStore.Http.Problems;

namespace OrleansStore.Http.Targets;

/// <summary>Parses keys from percent-encoded or base64url text.</summary>
internal static class KeyText
{
    private const int MaxTextBytes = 4096;

    /// <summary>Reads a percent-encoded key of the default namespace.</summary>
    /// <param name="text">The text.</param>
    /// <param name="key">The key, if the result is true.</param>
    /// <param name="problem">The problem, if the result is false.</param>
    public static bool TryRead(ReadOnlySpan<char> text, out StoreKey key, [NotNullWhen(false)] out Problem? problem)
    {
        problem = TryReadBytes(text, "key", StoreLimits.MaxKeyBytes, out var bytes);
        return Finish(bytes, ref problem, out key);
    }

    /// <summary>Reads a base64url key, padded or not.</summary>
    /// <inheritdoc cref="TryRead"/>
    public static bool TryReadBase64(ReadOnlySpan<char> text, out StoreKey key, [NotNullWhen(false)] out Problem? problem)
    {
        problem = null;
        byte[] bytes = [];
        if (!Base64Url.IsValid(text, out var length))
        {
            problem = Problem.BadRequest("key64 is not base64url.");
        }
        else if (length > StoreLimits.MaxKeyBytes)
        {
            problem = TooLong(length);
        }
        else
        {
            bytes = Base64Url.DecodeFromChars(text);
        }

        return Finish(bytes, ref problem, out key);
    }

    /// <summary>Reads percent-encoded bytes that bound a range of keys.</summary>
    /// <param name="text">The text; may be empty.</param>
    /// <param name="name">The name of the text in error messages.</param>
    /// <param name="maxBytes">The most bytes allowed.</param>
    /// <param name="bytes">The bytes; empty if there is a problem.</param>
    /// <returns>The problem, or null if there is none.</returns>
    public static Problem? TryReadBytes(ReadOnlySpan<char> text, string name, int maxBytes, out byte[] bytes) =>
        PercentEncoding.Decode(text, maxBytes, out bytes) switch
        {
            PercentDecoding.Decoded => null,
            var failure => new Problem(
                failure == PercentDecoding.TooLong ? ProblemTypes.KeyTooLarge : ProblemTypes.BadRequest, PercentEncoding.Describe(failure, name, maxBytes)),
        };

    /// <summary>Decodes a path segment or a query value that is text.</summary>
    /// <exception cref="ProblemException">It is invalid.</exception>
    public static string Decode(string text, string subject) =>
        PercentEncoding.Decode(text, MaxTextBytes, out var bytes) == PercentDecoding.Decoded && Utf8.IsValid(bytes)
            ? Encoding.UTF8.GetString(bytes)
            : throw ProblemException.BadRequest($"The {subject} must be percent-encoded UTF-8 of at most {MaxTextBytes} bytes.");

    private static bool Finish(byte[] bytes, [NotNullWhen(false)] ref Problem? problem, out StoreKey key)
    {
        key = default;
        if (problem is not null)
        {
            return false;
        }

        if (bytes.Length == 0)
        {
            problem = Problem.BadRequest("The key is empty. It must have at least one byte.");
            return false;
        }

        key = new StoreKey(NamespaceId.Default, bytes);
        return true;
    }

    private static Problem TooLong(int length) =>
        new(ProblemTypes.KeyTooLarge, $"The key has {length} bytes; at most {StoreLimits.MaxKeyBytes} are allowed.");
}
