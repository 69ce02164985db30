using OrleansStore.Client;
using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans.Reminders;

/// <summary>The stored form of a reminder. It repeats the grain id and the name, because the key shortens long ones.</summary>
internal sealed record ReminderRecord(string GrainType, string GrainKey, string Name, DateTime StartAt, TimeSpan Period)
{
    public static ReminderRecord From(ReminderEntry entry) => new(
        KeySegment.Escape(entry.GrainId.Type.AsSpan()), KeySegment.Escape(entry.GrainId.Key.AsSpan()), entry.ReminderName, entry.StartAt, entry.Period);

    public static ReminderEntry Read(StoreItem item) => JsonRecord.Read(item, (ReminderRecord record) => new ReminderEntry
    {
        GrainId = GrainId.Create(new GrainType(KeySegment.Unescape(record.GrainType)), new IdSpan(KeySegment.Unescape(record.GrainKey))),
        ReminderName = record.Name,
        StartAt = record.StartAt,
        Period = record.Period,
        ETag = item.Revision.ToString(),
    });
}
