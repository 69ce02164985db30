using System.Text.Json;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.Gateway;
using OrleansStore.Etcd.Members;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Etcd.Users;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Fronts;
using OrleansStore.Service.Peers;

namespace OrleansStore.Etcd.Tests;

[Trait("Category", "Unit")]
public sealed class ProtocolTests
{
    [Fact]
    public void EveryFieldAndEnumValue_IsAsInDotnetEtcd()
    {
        Assert.Empty(Describe(typeof(KeyValue)).Except(Describe(typeof(Mvccpb.KeyValue))));

        static IEnumerable<string> Describe(Type member) => MessagesOf(member).SelectMany(message => message.Fields.InDeclarationOrder()).SelectMany(field =>
            (field.FieldType == FieldType.Enum ? field.EnumType.Values.Select(value => $"{value.FullName} {value.Number}") : []).Append(
                $"{field.FullName} {field.FieldNumber} {field.FieldType} {field.IsRepeated} {field.ContainingOneof?.Name} "
                + (field.FieldType == FieldType.Message ? field.MessageType.FullName : "")));
    }

    [Fact]
    public void EveryMethod_IsAsInDotnetEtcd_AndIsServed()
    {
        Assert.Empty(Describe(typeof(KeyValue)).Except(Describe(typeof(Mvccpb.KeyValue))));
        Assert.Equal(Describe(typeof(KeyValue)).Count(), EtcdMethods.All.Count);

        static IEnumerable<string> Describe(Type member) => MessagesOf(member).Select(message => message.File).Distinct().SelectMany(file => file.Services)
            .SelectMany(service => service.Methods)
            .Select(each => $"{each.FullName} {each.InputType.FullName} {each.IsClientStreaming} {each.OutputType.FullName} {each.IsServerStreaming}");
    }

    [Fact]
    public void Json_RoundTrips_AndTheLibraryReadsTheSame()
    {
        var random = new Random(1);
        foreach (var descriptor in MessagesOf(typeof(KeyValue)).SelectMany(each => Enumerable.Repeat(each, 10)))
        {
            var message = RandomMessage(descriptor, random, depth: 0);
            using var bytes = new MemoryStream();
            using (var writer = new Utf8JsonWriter(bytes))
            {
                MessageJson.Write(writer, message);
            }

            using var written = JsonDocument.Parse(bytes.ToArray());
            using var camelCase = JsonDocument.Parse(JsonFormatter.Default.Format(message));
            Assert.Equal(message, descriptor.Parser.ParseJson(written.RootElement.GetRawText()));
            Assert.All([written, camelCase], document =>
            {
                var read = descriptor.Parser.ParseFrom(ByteString.Empty);
                MessageJson.Read(document.RootElement, read);
                Assert.Equal(message, read);
            });
        }
    }

    [Fact]
    public void Range_WithLongBounds_HoldsTheSameKeysAsWithoutCutting()
    {
        var random = new Random(2);
        for (var i = 0; i < 2000; i++)
        {
            var (key, start, end) = (Near(1022, 1024), Near(1022, 1028), random.Next(3) == 0 ? ByteString.Empty : Near(1022, 1028));
            var expected = end.IsEmpty ? key == start : key.Span.SequenceCompareTo(start.Span) >= 0 && key.Span.SequenceCompareTo(end.Span) < 0;
            Assert.Equal(expected, Translation.RangeOf(start, end).Contains(Translation.KeyOf(key)));
        }

        ByteString Near(int least, int most) => ByteString.CopyFrom([.. new byte[least], .. random.GetItems<byte>([0, 1], random.Next(most - least + 1))]);
    }

    [Fact]
    public void Permission_OfAnyPrefix_HasTheSameKeys_AndRoundTrips()
    {
        var random = new Random(3);
        for (var i = 0; i < 1000; i++)
        {
            var (prefix, key) = (random.GetItems<byte>([0, 1, 255], random.Next(3)), random.GetItems<byte>([0, 1, 2, 255], random.Next(1, 4)));
            var shown = Assert.Single(Permissions.Of(new("role") { Rules = [new("etcd", prefix, KeyRights.Read)] }, "etcd"));
            Assert.Equal(key.AsSpan().StartsWith(prefix), Translation.RangeOf(shown.Key, shown.RangeEnd).Contains(new StoreKey(NamespaceId.Default, key)));
            Assert.Equal(prefix, Permissions.PrefixOf(shown.Key, shown.RangeEnd).ToArray());
        }
    }

    [Fact]
    public void Alarms_NameTheMembersThatAreFullOrDamaged()
    {
        var status = new FrontStatus(default, null!, [new(new(2), "full", null), new(new(3), "fine", null)])
        {
            Links = [new(new(2), LinkState.Up, null) { Condition = DatacenterCondition.MemoryFull }, new(new(3), LinkState.Up, null)],
        };
        var (damaged, full) = (new Readiness([new(ReadinessCodes.RecordsDamaged, "", false)]), $"memberID:{FrontState.IdOf("full")} alarm:NOSPACE");

        Assert.Equal([full], Alarms.Of(1, isShort: false, Readiness.Ready, status).Select(Alarms.Describe));
        Assert.Equal(["memberID:1 alarm:NOSPACE", "memberID:1 alarm:CORRUPT", full], Alarms.Of(1, isShort: true, damaged, status).Select(Alarms.Describe));
    }

    // An error that promises that nothing changed makes clients write again.
    [Theory]
    [InlineData(WriteStatus.OutcomeUnknown, 4)]
    [InlineData(WriteStatus.RequestExpired, 4)]
    [InlineData(WriteStatus.Unavailable, 14)]
    [InlineData(WriteStatus.QuotaExceeded, 8)]
    public void FailedWrite_HasTheCodeOfItsOutcome(WriteStatus status, int code) => Assert.Equal(code, (int)EtcdErrors.Of(status).StatusCode);

    private static IEnumerable<MessageDescriptor> MessagesOf(Type member) => member.Assembly.GetTypes()
        .Where(type => type.IsAssignableTo(typeof(IMessage)) && !type.IsAbstract).Select(type => ((IMessage)Activator.CreateInstance(type)!).Descriptor);

    private static IMessage RandomMessage(MessageDescriptor descriptor, Random random, int depth)
    {
        var message = descriptor.Parser.ParseFrom(ByteString.Empty);
        foreach (var field in descriptor.Fields.InDeclarationOrder().Where(_ => depth < 4 && random.Next(3) > 0))
        {
            object value = field.FieldType switch
            {
                FieldType.Message => RandomMessage(field.MessageType, random, depth + 1),
                FieldType.Enum => Enum.ToObject(field.EnumType.ClrType, random.Next(field.EnumType.Values.Count)),
                FieldType.Bytes => ByteString.CopyFrom(random.GetItems<byte>([0, 62, 251, 255], random.Next(5))),
                FieldType.String => random.GetString("a\"\\é\n", random.Next(4)),
                FieldType.Bool => random.Next(2) == 0,
                FieldType.UInt32 => (object)random.GetItems<uint>([0, 1, uint.MaxValue], 1)[0],
                FieldType.UInt64 => (object)random.GetItems<ulong>([0, 1, ulong.MaxValue], 1)[0],
                _ => (object)random.GetItems<long>([0, -1, long.MinValue, long.MaxValue], 1)[0],
            };
            if (field.IsRepeated)
            {
                ((System.Collections.IList)field.Accessor.GetValue(message)).Add(value);
            }
            else
            {
                field.Accessor.SetValue(message, value);
            }
        }

        return message;
    }
}
