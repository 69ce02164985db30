using System.Collections.Immutable;
using Google.Protobuf.Collections;
using OrleansStore.Etcd.Protocol;
using static OrleansStore.Etcd.Protocol.Compare.Types;
using static OrleansStore.Etcd.Protocol.RangeRequest.Types;

namespace OrleansStore.Etcd.KeyValues;

/// <summary>Validates requests in the order in which etcd does, and translates them into the steps of an ordered transaction. Pure.</summary>
internal static class Steps
{
    public static OrderedStep Of(PutRequest put)
    {
        var key = Translation.KeyOf(put.Key);
        var options = (put.PrevKv ? PutOptions.ReturnPrevious : PutOptions.None)
            | (put.IgnoreValue ? PutOptions.KeepValue | PutOptions.MustExist : PutOptions.None)
            | (put.IgnoreLease ? PutOptions.KeepLease | PutOptions.MustExist : PutOptions.None);
        return put.IgnoreValue && !put.Value.IsEmpty ? throw EtcdErrors.ValueProvided()
            : put.IgnoreLease && put.Lease != 0 ? throw EtcdErrors.LeaseProvided()
            : put.Value.Length > EtcdLimits.MaxWriteBytes ? throw EtcdErrors.RequestTooLarge()
            : OrderedStep.Put(key, put.Value.Memory, options, put.Lease == 0 ? null : LocalLease.IdOf(put.Lease));
    }

    public static OrderedStep Of(DeleteRangeRequest delete) => OrderedStep.Delete(Translation.RangeOf(delete.Key, delete.RangeEnd), delete.PrevKv);

    /// <param name="txn">The transaction.</param>
    /// <param name="maxSteps">The longest list that it may have. A nested transaction gets what the longest list of its parent has left.</param>
    public static OrderedStep Of(TxnRequest txn, int maxSteps)
    {
        var left = maxSteps - Math.Max(txn.Compare.Count, Math.Max(txn.Success.Count, txn.Failure.Count));
        return left < 0
            ? throw EtcdErrors.TooManySteps()
            : OrderedStep.If([.. txn.Compare.Select(ConditionOf)], Of(txn.Success, left), Of(txn.Failure, left));
    }

    public static RangeQuery QueryOf(RangeRequest range) => new()
    {
        Limit = Math.Max(range.Limit, 0),
        CountOnly = range.CountOnly,
        KeysOnly = range.KeysOnly,
        OrderBy = range.SortTarget switch
        {
            SortTarget.Key => RangeOrder.Key,
            SortTarget.Version => RangeOrder.Version,
            SortTarget.Create => RangeOrder.CreateRevision,
            SortTarget.Mod => RangeOrder.ModifyRevision,
            SortTarget.Value => RangeOrder.Value,
            _ => throw EtcdErrors.InvalidSort(),
        },
        Descending = Enum.IsDefined(range.SortOrder) ? range.SortOrder == SortOrder.Descend : throw EtcdErrors.InvalidSort(),
        MinCreateRevision = range.MinCreateRevision,
        MaxCreateRevision = range.MaxCreateRevision,
        MinModifyRevision = range.MinModRevision,
        MaxModifyRevision = range.MaxModRevision,
        AtRevision = Translation.RevisionOf(range.Revision),
    };

    private static ImmutableArray<OrderedStep> Of(RepeatedField<RequestOp> branch, int maxSteps) =>
    [
        .. branch.Select(step => step switch
        {
            { RequestRange: { } range } => OrderedStep.Read(Translation.RangeOf(range.Key, range.RangeEnd), QueryOf(range)),
            { RequestPut: { } put } => Of(put),
            { RequestDeleteRange: { } delete } => Of(delete),
            { RequestTxn: { } txn } => Of(txn, maxSteps),
            _ => throw EtcdErrors.KeyNotFound(),
        }),
    ];

    private static StepCondition ConditionOf(Compare compare)
    {
        var range = Translation.RangeOf(compare.Key, compare.RangeEnd);
        var comparison = compare.Result switch
        {
            CompareResult.Equal => CompareOperator.Equal,
            CompareResult.NotEqual => CompareOperator.NotEqual,
            CompareResult.Less => CompareOperator.Less,
            CompareResult.Greater => CompareOperator.Greater,
            var unknown => throw EtcdErrors.Invalid($"etcdserver: the result {unknown} of a comparison is unknown"),
        };
        return compare.Target switch
        {
            CompareTarget.Version => StepCondition.Version(range, comparison, compare.Version),
            CompareTarget.Create => StepCondition.CreateRevision(range, comparison, compare.CreateRevision),
            CompareTarget.Mod => StepCondition.ModifyRevision(range, comparison, compare.ModRevision),
            CompareTarget.Lease => StepCondition.LeaseNumber(range, comparison, compare.Lease),
            CompareTarget.Value when compare.Value.Length > EtcdLimits.MaxWriteBytes => throw EtcdErrors.RequestTooLarge(),
            CompareTarget.Value => StepCondition.Value(range, comparison, compare.Value.Memory),
            var unknown => throw EtcdErrors.Invalid($"etcdserver: the target {unknown} of a comparison is unknown"),
        };
    }
}
