namespace OrleansStore.Client.Http.Answers;

/// <summary>A response exceeds the size limit.</summary>
internal sealed class AnswerTooLongException(long length, int maxBytes)
    : FormatException($"The answer has {length} bytes or more; at most {maxBytes} are taken.");
