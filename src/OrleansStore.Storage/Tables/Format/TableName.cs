using System.Globalization;

namespace OrleansStore.Storage.Tables.Format;

/// <summary>Identifies a table. The names alone show how the tables of a bucket form chains, so there is no manifest.</summary>
/// <param name="Bucket">The bucket.</param>
/// <param name="From">The mark of the content that the table changes; 0 for no content.</param>
/// <param name="To">The mark of the result. It is the number of the flush that first produced this content.</param>
/// <param name="Number">Higher than that of every earlier table of the bucket.</param>
internal readonly record struct TableName(BucketId Bucket, ulong From, ulong To, ulong Number)
{
    public const string Extension = ".table";

    public string FileName => string.Create(CultureInfo.InvariantCulture, $"{From}-{To}.{Number}{Extension}");

    /// <summary>Returns null if the file is not a table.</summary>
    public static TableName? Parse(BucketId bucket, string fileName)
    {
        var name = fileName.Split('-', '.') is [var from, var to, var number, _] ? new TableName(bucket, Read(from), Read(to), Read(number)) : default;
        return name.From < name.To && name.To <= name.Number && name.FileName == fileName ? name : null;

        static ulong Read(string text) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value) ? (ulong)value : 0;
    }
}
