namespace OrleansStore.Contract;

/// <summary>The result of decoding percent-encoded text.</summary>
internal enum PercentDecoding
{
    /// <summary>The text was decoded.</summary>
    Decoded = 1,

    /// <summary>A percent sign is not followed by two hexadecimal digits.</summary>
    BadEscape = 2,

    /// <summary>A character must be escaped.</summary>
    BadCharacter = 3,

    /// <summary>The decoded bytes exceed the limit.</summary>
    TooLong = 4,
}
