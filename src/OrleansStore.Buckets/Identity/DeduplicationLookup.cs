using OrleansStore.Buckets.Binary;
using OrleansStore.Buckets.Commands;

namespace OrleansStore.Buckets.Identity;

/// <summary>The result of a deduplication lookup, including the original result if the request was already decided.</summary>
internal readonly record struct DeduplicationLookup(Admission Admission, WriteResult? Answer = null)
{
    /// <summary>Creates the lookup result for a decided request.</summary>
    /// <param name="memory">The stored fingerprint, followed by the encoded result.</param>
    /// <param name="content">The fingerprint of the current attempt; null for an outcome query.</param>
    public static DeduplicationLookup Of(ReadOnlyMemory<byte> memory, Fingerprint? content)
    {
        var reader = new SpanReader(memory.Span, "A remembered answer");
        var remembered = new Fingerprint(reader.ReadUInt128("fingerprint"));
        var answer = SessionResultItem.ReadAnswer(ref reader);

        // An outcome query that settled a request as "never applied" did not know its content, so there is no fingerprint to compare.
        return content is null || answer.Status == WriteStatus.NeverApplied || content == remembered
            ? new DeduplicationLookup(Admission.Answered, answer)
            : new DeduplicationLookup(Admission.Mismatch);
    }
}
