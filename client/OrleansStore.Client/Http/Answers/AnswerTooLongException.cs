namespace OrleansStore.Client.Http.Answers;

/// <summary>A response exceeds the size limit.</summary>
internal sealed class AnswerTooLongException(long length, int maxBytes)
    : FormatException($"The response has at least {length} bytes, but the limit is {maxBytes}.");
