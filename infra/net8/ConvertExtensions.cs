using System.Buffers;

namespace System;

/// <summary>Methods that .NET 9 added to <see cref="Convert"/>, for the net8.0 build.</summary>
internal static class ConvertExtensions
{
    private static readonly SearchValues<char> HexDigits = SearchValues.Create("0123456789ABCDEFabcdef");

    extension(Convert)
    {
        /// <summary>Converts all of the text or, unlike the original, none of it.</summary>
        public static OperationStatus FromHexString(ReadOnlySpan<char> source, Span<byte> destination, out int charsConsumed, out int bytesWritten)
        {
            var status = source.Length % 2 != 0 || source.ContainsAnyExcept(HexDigits) ? OperationStatus.InvalidData
                : Convert.FromHexString(source).AsSpan().TryCopyTo(destination) ? OperationStatus.Done
                : OperationStatus.DestinationTooSmall;
            (charsConsumed, bytesWritten) = status == OperationStatus.Done ? (source.Length, source.Length / 2) : (0, 0);
            return status;
        }
    }
}
