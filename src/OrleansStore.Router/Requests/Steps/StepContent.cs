using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace OrleansStore.Service.Requests.Steps;

/// <summary>The hash by which buckets recognize a repetition of a planned transaction. All releases must compute the same one.</summary>
internal static class StepContent
{
    public static UInt128 Of(Transaction request)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        AddNumbers(request.Guards.Length, request.Operations.Length, request.HasOtherwise ? request.Otherwise.Length : -1);
        foreach (var guard in request.Guards)
        {
            AddTarget(guard.Role, guard.Keyspace, guard.Key, guard.Range);
            AddNumbers((long)guard.Kind, (long)guard.Field, (long)guard.Operator, (long)guard.Number, guard.Revisions.Length);
            AddNumbers([.. guard.Revisions.Select(static revision => (long)revision.Value)]);
            AddBytes(guard.Value.Span);
        }

        foreach (var step in request.AllOperations)
        {
            var owner = step.Owner?.Id ?? 0;
            AddTarget(step.Role, step.Keyspace, step.Key, step.Range);
            AddNumbers((long)step.Kind, (long)step.Expiry.Kind, step.Expiry.Milliseconds, (long)step.WideFlags, step.By, step.Min, step.Max, step.Limit);
            AddNumbers((long)(ulong)(owner >> 64), (long)(ulong)owner);
            AddBytes(Encoding.UTF8.GetBytes(step.ContentType));
            AddBytes(step.Value.Span);
        }

        return BinaryPrimitives.ReadUInt128LittleEndian(hash.GetHashAndReset());

        void AddTarget(StepRole role, string? keyspace, StoreKey key, KeyRange? range)
        {
            AddNumbers((long)role, key.Namespace.Value, range is null ? 0 : 1);
            AddBytes(Encoding.UTF8.GetBytes(keyspace ?? ""));
            AddBytes(key.Bytes.Span);
            AddBytes(range is { } bounds ? bounds.End.Span : default);
        }

        void AddBytes(ReadOnlySpan<byte> bytes)
        {
            AddNumbers(bytes.Length);
            hash.AppendData(bytes);
        }

        void AddNumbers(params ReadOnlySpan<long> numbers)
        {
            Span<byte> bytes = stackalloc byte[sizeof(long)];
            foreach (var number in numbers)
            {
                BinaryPrimitives.WriteInt64LittleEndian(bytes, number);
                hash.AppendData(bytes);
            }
        }
    }
}
